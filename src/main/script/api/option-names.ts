type Fields = Readonly<Record<string, unknown>>

const OPTIONS =
  'batch batchPerHost blacklistIPs blockHostnames discardResponseBodies dns duration hosts httpDebug insecureSkipTLSVerify iterations localIPs maxRedirects minIterationDuration noConnectionReuse noCookiesReset noVUConnectionReuse rps scenarios setupTimeout stages summaryTimeUnit summaryTrendStats systemTags tags teardownTimeout throw thresholds tlsAuth tlsCipherSuites tlsVersion userAgent vus'
const SCENARIO =
  'duration env exec executor gracefulRampDown gracefulStop iterations maxDuration maxVUs options preAllocatedVUs rate stages startRate startTime startVUs tags timeUnit vus'
const STAGE = 'duration target'
/** k6 also accepts these as text, as in `vus: __ENV.VUS`. */
const NUMBERS = new Set(
  'batch batchPerHost iterations maxRedirects maxVUs preAllocatedVUs rate rps startRate startVUs target vus'.split(' '),
)

/**
 * Gives options their usual names and types. k6 ignores the case of letters, so scripts also contain `startvus`, and it
 * reads numbers from text.
 */
export function withUsualNames(options: Fields): Record<string, unknown> {
  const named = renamed(options, OPTIONS)
  if (isRecord(named.scenarios)) {
    named.scenarios = Object.fromEntries(
      Object.entries(named.scenarios).map(([name, scenario]) => [
        name,
        isRecord(scenario) ? withStages(renamed(scenario, SCENARIO)) : scenario,
      ]),
    )
  }
  return withStages(named)
}

function withStages(options: Record<string, unknown>): Record<string, unknown> {
  const { stages } = options
  if (Array.isArray(stages)) {
    options.stages = stages.map((stage: unknown) => (isRecord(stage) ? renamed(stage, STAGE) : stage))
  }
  return options
}

/** @param names separated by spaces. */
function renamed(fields: Fields, names: string): Record<string, unknown> {
  const usual = new Map(names.split(' ').map((name) => [name.toLowerCase(), name]))
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      const known = usual.get(name.toLowerCase()) ?? name
      const isNumber = NUMBERS.has(known) && typeof value === 'string' && /^\d+$/.test(value)
      return [Object.hasOwn(fields, known) ? name : known, isNumber ? Number(value) : value]
    }),
  )
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
