package io.picsou.lab.bench.replica;

import java.util.List;

/**
 * The replicas that one process runs.
 *
 * @param roles in the order in which samples and reports list them
 */
public record HostPlan(List<RolePlan> roles) {}
