# shellcheck shell=sh
cd "$DEMO" || return
PATH=$DEMO/bin:$PATH
export no_proxy="${no_proxy:-${NO_PROXY:-}}"
[ "$no_proxy" = "*" ] || no_proxy="127.0.0.1${no_proxy:+,$no_proxy}"

# Settings for your own etcd clusters must not apply to these.
for name in $(env | sed -n 's/^\(ETCDCTL_[A-Z_]*\)=.*/\1/p'); do unset "$name"; done
export ETCDCTL_DIAL_TIMEOUT=30s ETCDCTL_COMMAND_TIMEOUT=30s

# Kills all servers of a site, or starts them again with their data. The demo deletes the request when it is done.
site() {
  case "$*" in
    "kill a" | "kill b" | "start a" | "start b") touch "$DEMO/$2/$1.request" || return ;;
    *) echo "Usage: site kill|start a|b" >&2; return 2 ;;
  esac
  while kill -0 "$DEMO_PID" 2>/dev/null; do
    [ -e "$DEMO/$2/$1.request" ] || return 0
    sleep 1
  done
  echo "The demo is not running any more." >&2
  return 1
}
