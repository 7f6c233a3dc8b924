import { inputError, problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { isRecord } from '../../../shared/records.ts'
import { show } from '../../../shared/suggest.ts'
import { TLS_VERSIONS, tlsLimitsOf, writtenVersions } from '../../engine/script/script-tls.ts'
import { loadTls } from '../../system/tls.ts'

type Fields = Record<string, unknown>

/** The tags that k6 sets only if `systemTags` names them. Stampede has none of them. */
const OPTIONAL_TAGS = ['ip', 'ocsp_status']
const USUAL_TAGS =
  'proto subproto status method url name group check error error_code tls_version scenario service expected_response'.split(
    ' ',
  )

/** Throws AppError `bad-input` for the options of a script with which k6 would send or judge something else. */
export function requireFollowedOptions(options: Fields = {}): void {
  const [first, ...others] = [dnsProblems, tlsProblems, tagProblems].flatMap((of) => of(options))
  if (first !== undefined) throw inputError([first, ...others])
}

/** Connections are spread over all addresses of a name. `--dns` is a text such as `ttl=1m,select=first`. */
function dnsProblems({ dns }: Fields): Problem[] {
  const written = isRecord(dns)
    ? Object.entries(dns).map((pair) => pair.join('='))
    : typeof dns === 'string'
      ? dns.split(',')
      : []
  return written
    .filter((setting) => /^(?:select=first|policy=(?:only|preferIPv6))/i.test(setting.trim()))
    .map((setting) => problem('options.dns', msg('option.dnsChoice', { setting }), msg('option.useHosts')))
}

function tlsProblems(options: Fields): Problem[] {
  const { tlsVersion, tlsAuth } = options
  const problems: Problem[] = []
  if (writtenVersions(tlsVersion).some((name) => name !== '' && !Object.hasOwn(TLS_VERSIONS, String(name))))
    problems.push(
      problem(
        'options.tlsVersion',
        msg('option.wrong', { name: 'tlsVersion', value: show(tlsVersion) }),
        msg('option.write', { wanted: Object.keys(TLS_VERSIONS).join(', ') }),
      ),
    )
  const { ciphers } = tlsLimitsOf(options) ?? {}
  if (ciphers?.every((name) => !loadTls().getCiphers().includes(name.toLowerCase())))
    problems.push(problem('options.tlsCipherSuites', msg('option.noCipher'), msg('option.addCipher')))
  if (Array.isArray(tlsAuth) && tlsAuth.length > 1)
    problems.push(problem('options.tlsAuth', msg('option.oneCertificate'), msg('option.useCertificates')))
  return problems
}

/** `systemTags` changes the verdict if it removes or adds the tag of a threshold. */
function tagProblems({ systemTags, thresholds }: Fields): Problem[] {
  if (!Array.isArray(systemTags) || !isRecord(thresholds)) return []
  return Object.keys(thresholds).flatMap((metric) =>
    (metric.match(/(?<=[{,]\s*)\w+(?=\s*:)/g) ?? [])
      .filter((tag) => (systemTags.includes(tag) ? OPTIONAL_TAGS : USUAL_TAGS).includes(tag))
      .map((tag) =>
        systemTags.includes(tag)
          ? problem(metric, msg('option.tagMissing', { tag }), msg('option.removeThreshold'))
          : problem(metric, msg('option.tagRemoved', { tag }), msg('option.addTag', { tag })),
      ),
  )
}
