/**
 * Prepares a standby for the clients of its source. {@link Promotion} is the entry point. A {@link
 * PromotionPlan} checks before the fence that the standby's quota and {@link RequestLimits} allow
 * it. After the fence, the promotion raises the revision as far as a {@link RevisionPlan} says, and
 * has {@link KeyRewriter} write the keys again. {@link LeaseRestorer} grants the {@link
 * RecordedLeases} and attaches their keys in their {@link CreationOrder}, and a {@link LeaseKeeper}
 * renews them. A {@link Verification} and a {@link Compaction} end it. The leased keys are kept in
 * a {@link LeaseIndex}. The others are read only if some may have to be written again, or if the
 * {@link WriteAudit} fails. {@link Ownership} lets only one command do this at a time.
 */
package io.picsou.standby.promotion;
