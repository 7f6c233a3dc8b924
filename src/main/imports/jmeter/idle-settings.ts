/** The settings of a plan that nobody has to read. Any other that the import has not read is reported. */

/** These change neither the requests nor the verdict. Names are written without their prefix, such as `TestPlan.`. */
const WITHOUT_EFFECT = [
  // JMeter's window, its results and its internals.
  'comments desc custom_message gui_class test_class enabled monitor parent PARENT_SAMPLE LogFilename',
  'functional_mode user_define_classpath tearDown_on_shutdown delayedStart continue_forever start_time end_time',
  'implementation extractor_impl scriptLanguage cacheKey resetInterpreter useExpression quiet report_errors show_warnings',
  // They repeat or refine another setting.
  'metadata use_equals always_encode path_specified domain_specified realm ipSourceType variable maxThroughput lockName',
  // They only shape a value, and are read if a request uses it.
  'filename fileEncoding delimiter quotedData ignoreFirstLine variableNames variableName names thread_values',
  'minimumValue maximumValue outputFormat perThread name start end incr format per_user compute_concat',
].flatMap((line) => line.split(' '))

/** JMeter's defaults in its versions, where they are neither empty nor `false`. */
const DEFAULTS: Readonly<Record<string, RegExp>> = {
  'ActionProcessor.target': /^0$/,
  'Assertion.scope': /^parent$/,
  'Sample.scope': /^parent$/,
  'CookieManager.policy': /^(?!ignoreCookies)/,
  'Cookie.expires': /^0$/,
  'ForeachController.useSeparator': /^true$/,
  'InterleaveControl.style': /^1$/,
  'OpenModelThreadGroup.random_seed': /^0$/,
  'TCPSampler.reUseConnection': /^true$/,
  allowedThroughputSurplus: /^1\.0$/,
  batchSize: /^1$/,
  batchThreadDelay: /^0$/,
  connectTimeout: /^20000$/,
  exactLimit: /^10000$/,
  MAX_THREAD_NUMBER: /^6$/,
  maxSize: /^5000$/,
  randomSeed: /^0$/,
  readTimeout: /^6000$/,
  recycle: /^true$/,
  rewindOnTheEndOfList: /^true$/,
  shareMode: /^(?:shareMode\.all|All threads)$/,
  statusCode: /^1000$/,
  timeoutInMs: /^0$/,
}

export function isIdleSetting(name: string, value: string): boolean {
  // The body of a GraphQL request holds the same.
  if (value === '' || name.startsWith('GraphQLHTTPSampler.')) return true
  if (WITHOUT_EFFECT.includes(name.slice(name.lastIndexOf('.') + 1))) return true
  return Object.hasOwn(DEFAULTS, name) ? DEFAULTS[name]!.test(value) : value === 'false'
}
