type Options = Readonly<Record<string, unknown>>

/**
 * The options as a script sees them in `exec.test.options`. The shorthand options `vus`, `duration`, `iterations` and
 * `stages` become a scenario called `default`.
 */
export function testOptions(options: Options): Options {
  const { vus, duration, iterations, stages, ...others } = options
  return { scenarios: { default: scenarioOf({ vus, duration, iterations, stages }) }, ...others }
}

function scenarioOf({ vus = 1, duration, iterations, stages }: Options): Options {
  if (iterations !== undefined) {
    return {
      executor: 'shared-iterations',
      vus,
      iterations,
      ...(duration === undefined ? {} : { maxDuration: duration }),
    }
  }
  if (stages !== undefined) return { executor: 'ramping-vus', startVUs: vus, stages }
  if (duration !== undefined) return { executor: 'constant-vus', vus, duration }
  return { executor: 'per-vu-iterations', vus: 1, iterations: 1 }
}
