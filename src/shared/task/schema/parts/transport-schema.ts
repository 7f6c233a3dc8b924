import { msg } from '../../../messages/en/request.ts'
import { problem, type Problem } from '../../../errors.ts'
import { z } from 'zod'
import { durationMeta, field, readDuration, type Refuse } from './task-fields.ts'
import { groupNamed, KEY_EXCHANGE_GROUPS, type KeyExchangeGroup } from '../../key-exchange.ts'
import { MASK } from '../../secrets/mask-spec.ts'
import { show } from '../../../suggest.ts'
import { formatConnectTo, formatResolve, parseConnectTo, parseResolve, type Parsed } from '../../running/route.ts'
import { defined, isRecord } from '../../../records.ts'
import type { HostCertificate } from '../../task.ts'
import { CERTIFICATE_HOST, hasHostCertificates, MAX_CERTIFICATES } from '../../request/host-certificates.ts'
import { isRowPath } from '../../data/uploads.ts'
import { userCertificateObject } from './user-certificate-schema.ts'
import { readTargetUrl } from '../../request/target-url.ts'

/**
 * Reads the transport settings of a task. Certificates are PEM text, not paths, so that the task works on every node.
 */

/** The histograms record response times up to ten minutes. */
export const MAX_TIMEOUT_MS = 600_000
const MAX_PEM = 262_144
/** The limit of OpenSSL, in characters. */
const MAX_PASSPHRASE = 1024
const MIN_AGE_MS = 1000
const MAX_AGE_MS = 86_400_000
const MAX_RULES = 100
const RULES_META = { type: ['array', 'string'], items: { type: 'string' }, minItems: 1 }
const PEM_META = { type: 'string', pattern: '-----BEGIN [^]*-----' }
const VARIABLE = /^\{\{env\.[A-Za-z_][\w-]*\}\}$/
const PRIVATE_KEY_HEAD = /-----BEGIN [A-Z ]*PRIVATE KEY-----/
const PRIVATE_KEY = /-----BEGIN ([A-Z ]*PRIVATE KEY)-----[^]*?-----END \1-----\r?\n?/g

const secretOfHost = (description: string) =>
  field(readVariableName, {
    type: 'string',
    pattern: VARIABLE.source,
    description: `${description} Write it as '{{env.NAME}}'.`,
  }).optional()

const certificateObject = z.strictObject({
  host: field(readHost, {
    type: 'string',
    pattern: CERTIFICATE_HOST.source,
    description: 'The host, with a port if it is only for that one. * stands for any text.',
    examples: ['*.example.com'],
  }),
  cert: field(readPem('CERTIFICATE'), { ...PEM_META, description: 'Client certificate as PEM text.' }).optional(),
  key: secretOfHost('Its private key, as PEM text.'),
  pfx: secretOfHost('Instead of cert and key: a PKCS#12 file with both, as base64.'),
  passphrase: secretOfHost('Passphrase of key or pfx. Default: transport.passphrase.'),
})

export const transportObject = z
  .strictObject({
    protocol: z
      .enum(['auto', 'http1', 'http2'])
      .meta({ description: 'Version of HTTP. auto (the default): HTTP/2 if an https server supports it.' })
      .optional(),
    timeout: field(
      readDuration(1, MAX_TIMEOUT_MS),
      durationMeta('Longest time for one request, including the time to connect. Default: 10s.', ['10s']),
    ).optional(),
    keepAlive: z.boolean().meta({ description: 'Use connections for several requests. Default: true.' }).optional(),
    connectionAge: field(
      readDuration(MIN_AGE_MS, MAX_AGE_MS),
      durationMeta(
        'Replace connections that are older than this, with a new DNS lookup. Default: connections stay open.',
        ['30s'],
      ),
    ).optional(),
    connectionScope: z
      .enum(['shared', 'user', 'iteration'])
      .meta({
        description:
          'Who owns a connection. user (the default with steps or a script): each virtual user has its own. iteration: they are also closed after each iteration. shared (the default for a single request): any request can use any connection.',
      })
      .optional(),
    tlsResumption: z
      .boolean()
      .meta({
        description: 'New connections of a virtual user resume its TLS session, as in a browser. Default: false.',
      })
      .optional(),
    keyExchange: field(readGroups, {
      ...RULES_META,
      description: `Groups for the key exchange of TLS, the preferred one first: ${KEY_EXCHANGE_GROUPS.join(', ')}. Default: as in a browser.`,
      examples: [['X25519', 'P-256']],
    }).optional(),
    insecure: z.boolean().meta({ description: 'Accept any certificate.' }).optional(),
    follow: z.boolean().meta({ description: 'Follow redirects, at most 10.' }).optional(),
    followAsGet: z
      .boolean()
      .meta({
        description:
          'With follow: redirects lead to a GET without a body, and a 307 is followed only after a GET or HEAD, as in JMeter. Default: false.',
      })
      .optional(),
    rewriteCookies: z
      .literal([true, false, 'drop-empty'])
      .meta({
        description:
          'Return cookies as JMeter does: no empty ones, and a value is in quotes only if it has a space, a comma, a quote or a backslash. drop-empty only leaves out empty ones, as its older policies do. Default: false.',
      })
      .optional(),
    proxy: field(readProxy, {
      type: 'string',
      minLength: 1,
      description: 'HTTP proxy.',
      examples: ['http://127.0.0.1:3128'],
    }).optional(),
    noProxy: z
      .array(z.string().min(1).max(300))
      .max(MAX_RULES)
      .meta({
        description:
          'Hosts to which requests are sent without the proxy: names (including their subdomains), addresses or networks. https://* stands for all with TLS, http://* for all others.',
        examples: [['internal.example', '10.0.0.0/8']],
      })
      .optional(),
    cert: field(withoutColumns(readPem('CERTIFICATE')), {
      ...PEM_META,
      description: 'Client certificate as PEM text. Its key is in key, or in the same text.',
    }).optional(),
    key: field(withoutColumns(withoutVariable('key', readPem('PRIVATE KEY'))), {
      ...PEM_META,
      description: 'Private key of the client certificate, as PEM text.',
    }).optional(),
    pfx: field(withoutColumns(withoutVariable('pfx', readPfx)), {
      type: 'string',
      minLength: 1,
      description: 'Instead of cert and key: a PKCS#12 file (.pfx, .p12) with both, as base64.',
    }).optional(),
    passphrase: field(readPassphrase, {
      type: 'string',
      description: "Passphrase of key or pfx. Write it as '{{env.NAME}}'.",
      examples: ['{{env.KEY_PASSPHRASE}}'],
    }).optional(),
    certificates: z
      .array(certificateObject.transform((one) => defined<HostCertificate>(one)))
      .max(MAX_CERTIFICATES)
      .meta({
        description: 'Client certificates for single hosts. The first that fits is used instead of cert or pfx.',
      })
      .optional(),
    userCertificate: userCertificateObject.optional(),
    cacert: field(readPem('CERTIFICATE'), {
      ...PEM_META,
      description: 'Certificate of the authority that signed the certificate of the server, as PEM text.',
    }).optional(),
    sni: field(readSni, {
      type: 'string',
      pattern: String.raw`^[\w-]+(\.[\w-]+)*$`,
      description: 'Server name (SNI) in the TLS handshake. Default: the host.',
    }).optional(),
    resolve: field(readRules(parseResolve, formatResolve), {
      ...RULES_META,
      description: 'Addresses to use instead of DNS, as host:port:address (like curl --resolve).',
      examples: [['api.example.com:443:127.0.0.1']],
    }).optional(),
    connectTo: field(readRules(parseConnectTo, formatConnectTo), {
      ...RULES_META,
      description: 'Connect to another host, as host:port:host2:port2 (like curl --connect-to).',
      examples: [['api.example.com:443:staging.internal:8443']],
    }).optional(),
  })
  .meta({
    description: 'Settings of the connections to the server.',
    dependentRequired: { key: ['cert'] },
    anyOf: [
      { required: ['key'] },
      { not: { required: ['cert'] } },
      { properties: { cert: { pattern: 'PRIVATE KEY-----' } } },
    ],
  })

/** Moves a private key that is in the same text as its certificate to `key`, so that it is masked as a secret. */
export function withSeparateKey<T extends { cert?: string | undefined; key?: string | undefined }>(transport: T): T {
  const [key] = transport.cert?.match(PRIVATE_KEY) ?? []
  return key === undefined
    ? transport
    : { ...transport, cert: transport.cert!.replace(PRIVATE_KEY, ''), key: transport.key ?? key }
}

/** Reports fields that require or exclude each other. */
export function transportConflicts(transport: Record<string, unknown>): Problem[] {
  const has = (name: string): boolean => Object.hasOwn(transport, name)
  const hasKey = has('key') || PRIVATE_KEY_HEAD.test(String(transport['cert']))
  const missing = has('cert') === hasKey ? null : has('cert') ? 'key' : 'cert'
  const routes = has('proxy') ? ['resolve', 'connectTo'].filter(has) : []
  return [
    ...(missing === null
      ? []
      : [problem(`transport.${missing}`, msg('tls.certificateIncomplete', { missing }), msg('tls.addPem'))]),
    ...(has('pfx') && (has('cert') || has('key'))
      ? [problem('transport.pfx', msg('tls.pfxTwice'), msg('tls.keepCertificate'))]
      : []),
    ...(has('passphrase') && !hasKey && !has('pfx') && !hasHostCertificates(transport)
      ? [problem('transport.passphrase', msg('tls.passphraseUnused'), msg('tls.addKey'))]
      : []),
    ...[transport['certificates']].flat().flatMap((one, i) => (isRecord(one) ? hostConflicts(one, i) : [])),
    ...routes.map((name) =>
      problem(`transport.${name}`, msg('proxy.noEffect', { field: name }), msg('hint.removeOne')),
    ),
  ]
}

function hostConflicts({ host: _, ...fields }: Record<string, unknown>, index: number): Problem[] {
  const path = `transport.certificates[${index}]`
  if (PRIVATE_KEY_HEAD.test(String(fields['cert'])))
    return [problem(`${path}.cert`, msg('tls.secretOfHost'), msg('tls.writeVariable'))]
  if (fields['cert'] === undefined && fields['key'] === undefined && fields['pfx'] === undefined)
    return [problem(`${path}.cert`, msg('tls.certificateIncomplete', { missing: 'cert' }), msg('tls.addPem'))]
  return transportConflicts(fields).map((one) => ({ ...one, path: one.path.replace('transport', path) }))
}

function readHost(value: unknown, refuse: Refuse): string | undefined {
  const host = typeof value === 'string' ? value.trim() : ''
  const isValid = host.length <= 300 && CERTIFICATE_HOST.test(host) && host.split('*').length <= 4
  return isValid ? host : refuse(msg('tls.hostInvalid', { value: show(value) }), msg('tls.hostExample'))
}

/** The value is not shown, because it may be the secret itself. */
function readVariableName(value: unknown, refuse: Refuse): string | undefined {
  return typeof value === 'string' && VARIABLE.test(value)
    ? value
    : refuse(msg('tls.secretOfHost'), msg('tls.writeVariable'))
}

function withoutVariable(name: 'key' | 'pfx', read: (value: unknown, refuse: Refuse) => string | undefined) {
  const example = `[{ host: '*', ${name === 'key' ? 'cert: …, ' : ''}${name}: '{{env.NAME}}' }]`
  return (value: unknown, refuse: Refuse): string | undefined =>
    typeof value === 'string' && value.trim().startsWith('{{')
      ? refuse(msg('tls.noVariable'), msg('tls.forAllHosts', { example, flag: name === 'key' ? '--key' : '--cert' }))
      : read(value, refuse)
}

function withoutColumns(read: (value: unknown, refuse: Refuse) => string | undefined) {
  return (value: unknown, refuse: Refuse): string | undefined =>
    isRowPath(value) ? refuse(msg('tls.noVariable'), msg('userCertificate.writeThere')) : read(value, refuse)
}

function readRules<T>(parse: (text: string) => Parsed<T>, format: (rule: T) => string) {
  return (value: unknown, refuse: Refuse): string[] | undefined => {
    const texts: unknown[] = Array.isArray(value) ? value : [value]
    if (texts.length > MAX_RULES) return refuse(msg('rules.tooMany', { most: MAX_RULES }), msg('rules.anyHost'))
    const rules = texts.map((text, index): string => {
      const parsed = parse(typeof text === 'string' ? text : '')
      if (parsed.ok) return format(parsed.rule)
      refuse(
        typeof text === 'string' ? parsed.message : msg('rules.notText', { value: show(text) }),
        parsed.hint,
        Array.isArray(value) ? [index] : [],
      )
      return ''
    })
    return rules.length === 0 ? refuse(msg('rules.empty'), msg('rules.removeOrWrite')) : rules
  }
}

/** A text may list several groups, as in the configuration of a server: `X25519:P-256`. */
function readGroups(value: unknown, refuse: Refuse): KeyExchangeGroup[] | undefined {
  const hint = msg('tls.groupsKnown', { groups: KEY_EXCHANGE_GROUPS.join(', ') })
  const groups = new Set<KeyExchangeGroup>()
  for (const [index, text] of (Array.isArray(value) ? (value as unknown[]) : [value]).entries()) {
    for (const name of typeof text === 'string' ? text.trim().split(/\s*[,:]\s*/) : [text]) {
      const group = typeof name === 'string' ? groupNamed(name) : undefined
      if (group === undefined)
        return refuse(msg('tls.groupUnknown', { value: show(name) }), hint, Array.isArray(value) ? [index] : [])
      groups.add(group)
    }
  }
  return groups.size === 0 ? refuse(msg('rules.empty'), hint) : [...groups]
}

/** The URL of a proxy may contain credentials, because there is no other field for them. */
function readProxy(value: unknown, refuse: Refuse): string | undefined {
  const text = typeof value === 'string' ? value.trim() : ''
  const hint = msg('proxy.example')
  const [, scheme = 'http', credentials = '', rest = ''] =
    /^(?:([a-z][a-z0-9+.-]*):\/\/)?([^@/\s]*@)?([^]*)$/i.exec(text) ?? []
  if (text === '') return refuse(msg('proxy.notUrl', { value: show(value) }), hint)
  if (!/^https?$/i.test(scheme)) return refuse(msg('proxy.schemeUnsupported', { scheme }), hint)
  const read = readTargetUrl(`${scheme}://${rest}`)
  if (!read.ok) return refuse(msg('proxy.invalid', { problem: read.message }), hint)
  const whole = `${scheme.toLowerCase()}://${credentials}${rest}`
  return URL.canParse(whole) ? whole : refuse(msg('proxy.addressInvalid', { address: show(rest) }), hint)
}

export function readPem(label: string) {
  return (value: unknown, refuse: Refuse): string | undefined => {
    const hint = msg('tls.pastePem')
    if (typeof value !== 'string' || !value.includes(`${label}-----`) || !value.includes('-----BEGIN'))
      return refuse(msg(label === 'CERTIFICATE' ? 'tls.certificateInvalid' : 'tls.keyInvalid'), hint)
    return value.length > MAX_PEM ? refuse(msg('tls.pemTooLarge'), hint) : value
  }
}

/** First byte of a PKCS#12 file: the DER tag of an ASN.1 sequence. */
const SEQUENCE = 0x30

function readPfx(value: unknown, refuse: Refuse): string | undefined {
  const hint = msg('tls.pfxEncode')
  const text = typeof value === 'string' ? value.replace(/\s/g, '') : ''
  if (text === MASK) return text
  if (!/^[A-Za-z0-9+/]{4}[A-Za-z0-9+/]*={0,2}$/.test(text) || atob(text.slice(0, 4)).charCodeAt(0) !== SEQUENCE)
    return refuse(msg('tls.pfxInvalid'), hint)
  return text.length > MAX_PEM ? refuse(msg('tls.pfxTooLarge'), hint) : text
}

function readPassphrase(value: unknown, refuse: Refuse): string | undefined {
  if (typeof value !== 'string')
    return refuse(
      msg('tls.passphraseNotText', { value: typeof value === 'number' ? msg('value.number') : show(value) }),
      msg('hint.quote'),
    )
  if (/[\u0000-\u001f\u007f]/.test(value)) return refuse(msg('tls.passphraseControl'), msg('hint.removeLineBreak'))
  return value.length > MAX_PASSPHRASE ? refuse(msg('tls.passphraseTooLong'), msg('hint.checkPasted')) : value
}

function readSni(value: unknown, refuse: Refuse): string | undefined {
  const valid = typeof value === 'string' && /^(?=.{1,253}$)[\w-]+(\.[\w-]+)*$/.test(value) && !/^[\d.]+$/.test(value)
  return valid ? value : refuse(msg('tls.sniInvalid', { value: show(value) }), msg('tls.sniExample'))
}
