#!/bin/sh
# sample-log.sh LINES BYTES prints JSON lines of that size, with a counter, random numbers and words from a list of 300.
exec awk -v lines="${1:-}" -v bytes="${2:-}" 'BEGIN {
  if (lines !~ /^[0-9]+$/ || bytes !~ /^[0-9]+$/ || bytes < 80) {
    print "usage: sample-log.sh LINES BYTES, where BYTES is at least 80" >"/dev/stderr"
    exit 2
  }
  srand(1)
  for (i = 0; i < 300; i++) {
    for (j = 3 + i % 8; j > 0; j--) words[i] = words[i] sprintf("%c", 97 + int(rand() * 26))
    words[i] = words[i] " "
  }
  for (n = 1; n <= lines; n++) {
    text = sprintf("{\"order\":%d,\"customer\":%d,\"amount\":%d,\"note\":\"", n, rand() * 1e6, rand() * 1e5)
    for (left = bytes - 3; length(text) < left; text = words[int(rand() * 300)]) {
      printf "%s", text
      left -= length(text)
    }
    print substr(text, 1, left) "\"}"
  }
}'
