/**
 * The one section of the manual that has the rules of a field, relative to `docs/reference`. The paths are those of
 * `task-fields.md`. A field that is not listed belongs to the section of the field that contains it.
 */
export const FIELDS_BY_SECTION: Record<string, string[]> = {
  'tasks.md#writing-task-files': ['$schema'],
  'tasks.md#load': ['load'],
  'tasks.md#bodies': ['request.body', 'request.bodyBase64', 'request.bodyFile', 'request.form', 'request.multipart'],
  '../guide/load.md#ramp-up-to-50-users': ['load.stages', 'load.ramp', 'load.excludeRamp'],
  '../guide/load.md#users-or-a-rate': ['load.rate', 'load.users'],
  'limits.md#load': ['load.maxInFlight'],
  'limits.md#timeouts': ['transport.timeout'],

  'steps.md': ['steps'],
  'steps.md#extract-values': ['steps.extract'],
  'steps.md#headers-for-all-steps': ['headers'],
  'steps.md#clean-up': ['steps.cleanup'],
  'steps.md#failed-steps': ['steps.onFailure'],
  'steps.md#retry': ['steps.retry'],
  'steps.md#what-steps-share-rows-cookies-and-connections': ['cookies'],
  'steps.md#once-per-user': ['steps.once'],
  'steps.md#logged-in-users-at-a-rate': ['load.userPool'],
  'steps.md#log-in-again': ['relogin'],
  'steps.md#files-of-a-page': ['steps.embedded'],

  'flow.md': ['flow'],
  'flow.md#loops-with-a-condition': ['flow.until', 'flow.while', 'flow.limit'],
  'flow.md#the-time-from-start-to-end': ['flow.includePauses'],
  'flow.md#for-each-value': ['flow.forEach'],
  'flow.md#pauses-values-and-counters': [
    'steps.thinkTime',
    ...['pause', 'set', 'count', 'from', 'by', 'to', 'digits', 'shared'].map((name) => `flow.${name}`),
  ],
  'flow.md#lists-and-conversations': ['flow.append'],
  'flow.md#code-between-steps': ['flow.code', 'flow.name', 'flow.onFailure'],
  'flow.md#pass-values-between-users': ['flow.put', 'flow.take', 'flow.wait'],
  'flow.md#act-at-the-same-moment': ['flow.pauseUntil', 'flow.every'],
  'flow.md#disable-a-part': ['steps.disabled', 'flow.disabled', 'scenarios.disabled'],
  'flow.md#pacing': ['pacing'],
  'flow.md#limit-the-rate': ['rateLimits', 'steps.rateLimit', 'flow.rateLimit', 'load.cutOff'],
  'flow.md#requests-in-parallel': ['flow.parallel'],

  'scenarios.md': ['scenarios'],
  'scenarios.md#one-after-the-other': ['scenarios.load.after'],
  'checks.md#checks': ['checks', 'steps.checks'],
  'checks.md#thresholds': ['thresholds', 'abortOnFail'],
  'comparisons.md#tolerances': ['tolerances'],
  'metrics.md': ['steps.metrics'],

  'variables.md': ['vars', 'env'],
  'variables.md#the-same-value-in-several-places': ['draw'],
  'variables.md#a-value-for-each-user': ['draw.once'],
  'data-files.md': ['data'],
  'data-files.md#a-row-for-each-user': ['data.reuse'],
  'data-files.md#a-row-for-each-round': ['flow.nextRow'],
  'data-files.md#an-upload-for-each-row': ['data.files'],
  'data-files.md#file-formats': ['data.delimiter', 'data.loose', 'data.columns', 'data.header'],
  'data-files.md#encodings': ['data.encoding'],
  'secrets.md#what-is-masked': ['data.secret'],

  'protocols.md': ['request.url', 'request.send', 'request.sendBase64', 'request.sendHex'],
  'protocols.md#http11-and-http2': ['transport.protocol'],
  'protocols.md#grpc': ['request.message', 'request.proto', 'request.protoPath', 'request.descriptor'],
  'protocols.md#client-and-two-way-streams': ['request.messagePause'],
  'protocols.md#streamed-responses': ['request.stream'],
  'protocols.md#when-an-iteration-ends-expect': ['request.expect'],
  'websocket-steps.md': ['request.close'],
  'websocket-steps.md#heartbeats': ['request.heartbeat'],
  'websocket-steps.md#socketio': ['request.socketio'],
  'held-connections.md': ['request.hold'],
  'held-connections.md#lost-connections': ['request.maxSilence'],

  'connections.md#authentication': ['auth'],
  'connections.md#per-scenario-and-step': ['steps.auth'],
  'connections.md#certificates': ['cert', 'key', 'pfx', 'passphrase', 'certificates', 'cacert', 'insecure'].map(
    (name) => `transport.${name}`,
  ),
  'connections.md#a-certificate-for-each-user': ['transport.userCertificate'],
  'connections.md#the-number-of-connections': ['load.connections'],
  'connections.md#connections-of-virtual-users': ['transport.connectionScope', 'transport.keepAlive'],
  'connections.md#tls-session-resumption': ['transport.tlsResumption'],
  'connections.md#key-exchange': ['transport.keyExchange'],
  'connections.md#addresses': ['transport.resolve', 'transport.connectTo', 'transport.connectionAge'],
  'connections.md#proxies': ['transport.proxy', 'transport.noProxy'],
  'connections.md#redirects': ['transport.follow', 'transport.followAsGet', 'steps.follow'],

  'code.md#where-code-stands': ['code', 'steps.before', 'steps.after', 'steps.groups'],
  'code.md#variables': ['code.variables'],
  'code.md#steps-from-postman': ['steps.postman'],
  'scripts.md': ['script', 'scenarios.script'],
  'monitors.md': ['monitors'],
  'tracing.md#traces': ['tracing'],
  'imports.md#saved-imports': ['imported'],
}

const SECTIONS = new Map(
  Object.entries(FIELDS_BY_SECTION).flatMap(([section, paths]) => paths.map((path) => [path, section] as const)),
)

/** Undefined if the description of the field says all. */
export function rulesOf(path: string): string | undefined {
  return SECTIONS.get(path) ?? (path.includes('.') ? rulesOf(path.slice(0, path.lastIndexOf('.'))) : undefined)
}
