import { certificateFor, MAX_CERTIFICATES } from '../../../../shared/task/request/host-certificates.ts'
import { parseTaskSpec } from '../../../../shared/task/schema/task-schema.ts'
import { secretVariableName } from '../../../../shared/task/secrets/system-variables.ts'
import type { HostCertificate, TaskSpec } from '../../../../shared/task/task.ts'
import { quoteForAnyShell } from '../../../../shared/shell-command.ts'
import { javaScriptText } from '../../../../shared/javascript-text.ts'
import type { ImportNotes } from '../../common/notes.ts'
import { resolvedText, taskVariableName, variableNamesIn } from '../../postman/declared.ts'
import { free } from '../../common/names.ts'
import type { CollectionFiles, CollectionVariable } from '../reader.ts'
import type { WrittenCertificate } from './model.ts'

type SecretKind = 'key' | 'pfx' | 'passphrase'

interface Surroundings {
  files: CollectionFiles
  /** The first of each name applies. */
  variables: readonly CollectionVariable[]
  /** See `ReadOptions.omitsKeys`. */
  omitsKeys: boolean | undefined
  notes: ImportNotes
}

/** Gives a task the client certificates of its collection. Their secrets go into `env`. */
export function withCertificates(
  spec: TaskSpec,
  written: readonly WrittenCertificate[],
  around: Surroundings,
): TaskSpec {
  const named = written.filter(({ domain }) => domain)
  for (const { domain } of named.slice(MAX_CERTIFICATES))
    around.notes.skip(`clientCertificates: ${domain}`, 'unread-setting')
  return named.slice(0, MAX_CERTIFICATES).reduce((task, one) => {
    try {
      return withCertificate(task, one, around)
    } catch (error) {
      around.notes.skip(`clientCertificates: ${one.domain}`, 'certificate-unusable', { why: (error as Error).message })
      return task
    }
  }, spec)
}

/** Throws an error whose message is the reason. */
function withCertificate(spec: TaskSpec, written: WrittenCertificate, around: Surroundings): TaskSpec {
  const { files, variables, notes } = around
  const filled = (text = ''): string =>
    resolvedText(text, (name) => javaScriptText(variables.find(({ key }) => key === name)?.value ?? ''))
  const pathOf = (path?: string): string => filled(path).replaceAll('\\', '/')
  const read = (path?: string): Buffer => Buffer.from(files.named(pathOf(path)))
  const host = hostOf(filled(written.domain), spec)
  const env = { ...spec.env }
  const secrets = new Map<string, SecretKind>()
  const secret = (kind: SecretKind, value: string): string => {
    const name = free(taskVariableName(`TLS_${kind}_${host}`).toUpperCase(), (one) => one in env)
    env[name] = value
    secrets.set(name, kind)
    return `{{env.${name}}}`
  }
  const certificate: HostCertificate =
    'pfx' in written
      ? { host, pfx: secret('pfx', read(written.pfx).toString('base64')) }
      : { host, cert: certificatesIn(read(written.cert)), key: secret('key', read(written.key).toString()) }
  const passphrase = filled(written.passphrase)
  const [open] = variableNamesIn(passphrase)
  if (open !== undefined) {
    const name = secretVariableName(taskVariableName(open))
    env[name] ??= ''
    certificate.passphrase = `{{env.${name}}}`
    notes.skip(`{{${open}}}`, 'no-value', { name })
  } else if (passphrase !== '') certificate.passphrase = secret('passphrase', passphrase)
  const certificates = [...(spec.transport.certificates ?? []), certificate]
  const parsed = parseTaskSpec({
    load: spec.load,
    request: { url: 'https://127.0.0.1/' },
    env,
    transport: { certificates },
  })
  if (!parsed.ok) throw new Error(parsed.problems[0]!.message.replace(/\.$/, ''))
  if (around.omitsKeys === true)
    for (const [name, kind] of secrets) {
      env[name] = ''
      const file = quoteForAnyShell(pathOf('pfx' in written ? written.pfx : written.key))
      if (kind === 'passphrase') notes.skip(name, 'passphrase-omitted', { name })
      else
        notes.skip(name, 'key-omitted', {
          name,
          command: kind === 'key' ? `cat ${file}` : `base64 < ${file} | tr -d '\\n'`,
        })
    }
  return { ...spec, env, transport: { ...spec.transport, certificates } }
}

/** The file may contain the key too. */
function certificatesIn(file: Buffer): string {
  const found = file.toString().match(/-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/g)
  return found === null ? '' : `${found.join('\n')}\n`
}

/** For Bruno, the domain is only the beginning of a URL: `api` also stands for `api.example.com`. */
function hostOf(domain: string, { steps = [] }: TaskSpec): string {
  const host = domain.replace(/\/$/, '')
  const urls = steps.flatMap(({ request }) => URL.parse(request.url) ?? [])
  const fits = (pattern: string, { hostname, port }: URL): boolean =>
    certificateFor([{ host: pattern }], hostname.replace(/[[\]]/g, ''), Number(port || 443)) !== undefined
  const isBeginning = /^[\w.*:-]+$/.test(domain) && urls.some((url) => fits(`${host}*`, url) && !fits(host, url))
  return isBeginning ? `${host}*` : host
}
