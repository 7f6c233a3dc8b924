/** The screens highlight a generator's figures above these limits, because it may then distort the results. */
export const OVERLOAD = { cpuPercent: 90, memoryPercent: 90, loopLagMs: 20, scheduleLagMs: 5 } as const
