import { X509Certificate } from 'node:crypto'
import { problem, type Problem, AppError } from '../../../shared/errors.ts'
import { isVariableName } from '../../../shared/task/schema/parts/names-schema.ts'
import { hasHostCertificates } from '../../../shared/task/request/host-certificates.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { readBytes, readSecretFile, unreadableFileReason } from '../sources/named-files.ts'
import type { Fields } from '../sources/task-source.ts'
import { defined } from '../../../shared/records.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { undefinedVariables } from '../../../shared/environments/variables.ts'
import { roughText } from '../../../shared/text-encoding.ts'

/** Used when no flag names a source for the secret. */
const AUTH_SECRET_VARIABLE = 'STAMPEDE_AUTH_SECRET'
const SECRET_OF: Record<string, string> = {
  basic: 'password',
  digest: 'password',
  ntlm: 'password',
  bearer: 'token',
  'api-key': 'value',
  oauth2: 'clientSecret',
  aws: 'secretAccessKey',
}
const AUTH_FLAGS = [
  'auth',
  'user',
  'authSecretEnv',
  'authSecretFile',
  'authName',
  'authIn',
  'tokenUrl',
  'scope',
  'audience',
  'credentialsIn',
  'awsRegion',
  'awsService',
  'awsTokenEnv',
] as const satisfies (keyof RunFlags)[]
const DEFAULT_KEY_NAME = 'X-API-Key'

/** Merges the auth flags into the auth of the task file. Returns undefined if neither sets any. */
export async function authOf(written: unknown, flags: RunFlags, problems: Problem[]): Promise<unknown> {
  if (AUTH_FLAGS.every((flag) => flags[flag] === undefined)) return written
  const former = typeof written === 'object' && written !== null ? (written as Fields) : {}
  const formerType = typeof former['type'] === 'string' ? former['type'] : undefined
  const type = flags.auth ?? formerType ?? (flags.user === undefined ? '' : 'basic')
  if (flags.user?.includes(':') === true)
    problems.push({
      path: '--user',
      message: 'everybody on this machine can read a password on the command line.',
      hint: 'Write only the user name here, and pass the password with --auth-secret-env VARIABLE or --auth-secret-file FILE.',
    })
  const kept = formerType === type ? former : {}
  const secret = await secretOf(
    {
      env: flags.authSecretEnv,
      file: flags.authSecretFile,
      envFlag: '--auth-secret-env',
      fileFlag: '--auth-secret-file',
      variable: AUTH_SECRET_VARIABLE,
    },
    problems,
  )
  const secretField = SECRET_OF[type]
  return defined<Fields>({
    ...kept,
    type: type === '' ? undefined : type,
    ...fieldsOf(type, flags, problems),
    ...(secret === undefined || secretField === undefined ? {} : { [secretField]: secret }),
  })
}

/** Whether more than a name for `--user` shows that the flags describe a login. */
export function meansLogin({ auth, authSecretEnv, authSecretFile }: RunFlags): boolean {
  return (auth ?? authSecretEnv ?? authSecretFile ?? process.env[AUTH_SECRET_VARIABLE]) !== undefined
}

function fieldsOf(type: string, flags: RunFlags, problems: Problem[]): Fields {
  const { user, authName, authIn, tokenUrl, scope, audience, credentialsIn, awsTokenEnv } = flags
  const name = user?.split(':')[0]
  switch (type) {
    case 'basic':
    case 'digest':
    case 'ntlm':
      return defined<Fields>({ username: name })
    case 'api-key':
      return defined<Fields>({ name: authName ?? DEFAULT_KEY_NAME, in: authIn })
    case 'oauth2':
      return defined<Fields>({ clientId: name, tokenUrl, scope, audience, credentialsIn })
    case 'aws':
      return defined<Fields>({
        accessKeyId: name,
        sessionToken: awsTokenEnv && secretInVariable(awsTokenEnv, '--aws-token-env', problems),
        region: flags.awsRegion,
        service: flags.awsService,
      })
    default:
      return {}
  }
}

/** Used when no flag names a source for the passphrase. */
const PASSPHRASE_VARIABLE = 'STAMPEDE_KEY_PASSPHRASE'
/**
 * DER tags that distinguish PKCS#12 files from certificates. Both start with a sequence. Its first element is an
 * integer (the version) in PKCS#12, and another sequence in a certificate.
 */
const SEQUENCE = 0x30
const INTEGER = 0x02

/**
 * Reads the certificate and key files that flags name, and converts them to the text form that a task uses. Flags
 * override the task file, and `--cert` also its certificates for single hosts.
 */
export async function certificatesOf(
  written: Fields,
  { cert, key, cacert, keyPassEnv, keyPassFile }: RunFlags,
  problems: Problem[],
): Promise<Fields> {
  const given: Fields = {
    ...(cert === undefined
      ? {}
      : { ...(await clientCertificate(cert)), certificates: undefined, userCertificate: undefined }),
    ...(key === undefined ? {} : { key: (await readBytes(key, '--key')).toString('utf8') }),
    ...(cacert === undefined ? {} : { cacert: pemOf(await readBytes(cacert, '--cacert')) }),
  }
  const together = { ...written, ...given }
  const isWanted =
    keyPassEnv !== undefined ||
    keyPassFile !== undefined ||
    together['key'] !== undefined ||
    together['pfx'] !== undefined ||
    hasHostCertificates(together) ||
    cert !== undefined
  if (!isWanted || (written['passphrase'] !== undefined && keyPassEnv === undefined && keyPassFile === undefined))
    return given
  const passphrase = await secretOf(
    {
      env: keyPassEnv,
      file: keyPassFile,
      envFlag: '--key-pass-env',
      fileFlag: '--key-pass-file',
      variable: PASSPHRASE_VARIABLE,
    },
    problems,
  )
  return passphrase === undefined ? given : { ...given, passphrase }
}

/**
 * Reads the `--cert` file: PKCS#12 or a certificate. Sets the fields of the other format to undefined, so that they
 * override those in the task file.
 */
async function clientCertificate(path: string): Promise<Fields> {
  const bytes = await readBytes(path, '--cert')
  const lengthBytes = (bytes[1] ?? 0) > 0x80 ? bytes[1]! & 0x7f : 0
  const isPfx = bytes[0] === SEQUENCE && bytes[2 + lengthBytes] === INTEGER
  return isPfx
    ? { cert: undefined, key: undefined, pfx: bytes.toString('base64') }
    : { cert: pemOf(bytes), pfx: undefined }
}

/** Converts DER, the default format on Windows, to PEM. */
function pemOf(bytes: Buffer): string {
  if (bytes[0] !== SEQUENCE) return roughText(bytes)
  try {
    return new X509Certificate(bytes).toString()
  } catch {
    return roughText(bytes)
  }
}

/**
 * Secrets come from the environment or from a file, never from an argument: everybody on the machine can read the
 * arguments of a process, and the shell keeps them in its history.
 */
interface SecretSource {
  /** `env` and `file` are the values of the two flags; `envFlag` and `fileFlag` are their names. */
  env: string | undefined
  file: string | undefined
  envFlag: string
  fileFlag: string
  /** Used when neither flag is given. */
  variable: string
}

/**
 * Returns the value to store in the task. A secret from the environment becomes `{{env.NAME}}`, so that showing the
 * task does not reveal it.
 */
async function secretOf(
  { env, file, envFlag, fileFlag, variable }: SecretSource,
  problems: Problem[],
): Promise<string | undefined> {
  if (env !== undefined && file !== undefined)
    problems.push({
      path: fileFlag,
      message: `${envFlag} and ${fileFlag} cannot be used together.`,
      hint: 'Remove one of them.',
    })
  if (file !== undefined) return secretInFile(file, fileFlag, problems)
  const name = env ?? (process.env[variable] === undefined ? undefined : variable)
  return name === undefined ? undefined : secretInVariable(name, envFlag, problems)
}

function secretInVariable(name: string, envFlag: string, problems: Problem[]): string | undefined {
  if (!isVariableName(name))
    problems.push({
      path: envFlag,
      message: 'this is not a valid environment variable name.',
      hint: `Write the name of the variable that contains the secret, not the secret itself, e.g. ${envFlag} API_TOKEN.`,
    })
  else if (process.env[name] === undefined)
    problems.push({
      path: envFlag,
      message: `the environment variable ${name} is not set.`,
      hint: `Set it before you run the command, e.g. export ${name}=…`,
    })
  return isVariableName(name) ? `{{env.${name}}}` : undefined
}

async function secretInFile(path: string, flag: string, problems: Problem[]): Promise<string | undefined> {
  try {
    const secret = await readSecretFile(path)
    // Escapes braces, which would otherwise start a variable.
    return secret.replaceAll('{{', "{{'{{'}}")
  } catch (cause) {
    const missing = { message: `cannot read ${path}: ${unreadableFileReason(cause)}.`, hint: 'Check the path.' }
    problems.push({ ...(cause instanceof AppError ? cause.problems[0]! : missing), path: flag })
    return undefined
  }
}

/** An empty secret is allowed: some APIs take the API key as the user name, and no password. */
export function emptySecrets({ auth, transport }: Fields, flags: RunFlags): Problem[] {
  const names = [flags.authSecretEnv ?? AUTH_SECRET_VARIABLE, flags.keyPassEnv ?? PASSPHRASE_VARIABLE]
  return undefinedVariables({ auth, transport })
    .filter(([, name]) => names.includes(name) && process.env[name] === '')
    .map(([, name]) => problem('', msg('start.emptySecret', { name })))
}
