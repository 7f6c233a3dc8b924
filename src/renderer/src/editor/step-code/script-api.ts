/** The names that completion offers in scripts. Each is written with its parameters, if it is a function. */

const SCOPE = 'get(name); set(name, value); has(name); unset(name); clear(); replaceIn(text); toObject()'
const LIST = 'get(name); has(name); toObject(); all(); each(visit)'
const CHANGED_LIST = `${LIST}; add({ key, value }); upsert({ key, value }); remove(name)`
const HASHES = ['MD5', 'SHA1', 'SHA256', 'SHA512']

/** By the object that has them; the empty text stands for the global names. */
export const MEMBERS: Record<string, string> = {
  '': 'pm; console; require(name); CryptoJS; crypto; Buffer; _; tv4; xml2Json(text); atob(text); btoa(text); setTimeout(run, ms); JSON; Math; Date; Promise; URL; TextEncoder',
  pm: 'environment; variables; collectionVariables; globals; iterationData; request; response; test(name, run); expect(value); sendRequest(request); execution; info; cookies; metrics; queues; shared; summary',
  'pm.environment': SCOPE,
  'pm.variables': SCOPE,
  'pm.collectionVariables': SCOPE,
  'pm.globals': SCOPE,
  'pm.iterationData': 'get(name); has(name); toObject()',
  'pm.request': 'url; method; headers; body',
  'pm.request.url': 'toString(); getHost(); getPath(); getPathWithQuery(); getQueryString(); query; update(url)',
  'pm.request.url.query': CHANGED_LIST,
  'pm.request.headers': CHANGED_LIST,
  'pm.request.body': 'raw; mode; urlencoded; formdata; update(body); bytes(); toString()',
  'pm.request.body.urlencoded': CHANGED_LIST,
  'pm.request.body.formdata': CHANGED_LIST,
  'pm.response': 'json(); text(); code; status; headers; responseTime; responseSize; to',
  'pm.response.headers': LIST,
  'pm.response.to': 'have; be; not',
  'pm.response.to.have': 'status(code); header(name, value); body(text); jsonBody(path, value); jsonSchema(schema)',
  'pm.response.to.be': 'ok; success; json; redirection; clientError; serverError; error; unauthorized; notFound',
  'pm.execution': 'skipRequest(); setNextRequest(name)',
  'pm.shared': 'get(name); set(name, value); update(name, change); has(name); unset(name); keys()',
  'pm.metrics': 'time(name, ms); trend(name, value); counter(name, value); rate(name, isTrue); gauge(name, value)',
  'pm.queues': 'put(queue, value); take(queue, wait)',
  'pm.info': 'requestName; requestId; eventName; iteration; iterationCount; userNumber',
  'pm.cookies': 'get(name); has(name); toObject()',
  console: 'log(…values); info(…values); warn(…values); error(…values); debug(…values)',
  CryptoJS: [...HASHES.flatMap((hash) => [`${hash}(text)`, `Hmac${hash}(text, key)`]), 'AES; enc; mode; pad'].join(
    '; ',
  ),
  'CryptoJS.enc': 'Hex; Base64; Base64url; Utf8',
  'CryptoJS.AES': 'encrypt(text, key, options); decrypt(cipher, key, options)',
  crypto: 'subtle; randomUUID(); getRandomValues(array)',
  'crypto.subtle':
    'digest(algorithm, data); importKey(format, key, algorithm, extractable, usages); sign(algorithm, key, data); verify(algorithm, key, signature, data); encrypt(algorithm, key, data); decrypt(algorithm, key, data)',
  Buffer: 'from(value, encoding); concat(buffers); alloc(size); byteLength(text)',
  JSON: 'parse(text); stringify(value)',
}

/** What can follow `pm.expect(…)`. */
export const ASSERTIONS =
  'to; be; have; not; and; deep; equal(value); eql(value); include(value); match(pattern); property(name, value); lengthOf(count); above(number); below(number); within(least, most); oneOf(values); a(type); an(type); true; false; null; undefined; exist; empty; ok'

/** For `require`. */
export const LIBRARIES = [
  'crypto',
  'crypto-js',
  'uuid',
  'moment',
  'lodash',
  'ajv',
  'tv4',
  'xml2js',
  'chai',
  'buffer',
  'url',
  'querystring',
  'assert',
  'util',
  'events',
  'path',
  'zlib',
  'postman-collection',
]
