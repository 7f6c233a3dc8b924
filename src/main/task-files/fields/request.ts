import { readFile, stat } from 'node:fs/promises'
import { basename, resolve } from 'node:path'
import { type Problem, AppError } from '../../../shared/errors.ts'
import { MAX_BODY_BYTES } from '../../../shared/task/schema/parts/body-schema.ts'
import { mimeTypeOf } from '../../../shared/task/request/file-type.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import { joinPath } from '../../../shared/plain-input.ts'
import { isRecord } from '../../../shared/records.ts'
import { contentTypeOf } from '../../../shared/task/request/charset.ts'
import { textOfBody } from '../../content/encode-text.ts'
import { writtenHeaderName, mergedHeaders } from '../../../shared/task/request/header-name.ts'
import { resolveWritten } from '../../data/written-path.ts'
import { readFormPart } from '../../imports/curl/form-part.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { unreadableFileReason } from '../sources/named-files.ts'
import { assignDefined, type Fields, type RawTask } from '../sources/task-source.ts'
import type { UploadSpec } from '../../../shared/task/task.ts'
import { objectFields } from '../../../shared/environments/task-urls.ts'
import { filledUrl } from '../../../shared/task/request/filled-url.ts'
import { applyChatFlags } from './chat.ts'
import { readCodeFiles } from './code-files.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { isRowPath } from '../../../shared/task/data/uploads.ts'
import { mapParts } from '../../../shared/task/parts.ts'

/** Flags override the request of the task file. @param given the values of the environment. */
export async function applyRequestFlags(
  raw: RawTask,
  flags: RunFlags,
  given: Fields,
  problems: Problem[],
): Promise<void> {
  const request = isRecord(raw.request) ? { ...raw.request } : {}
  const headers = flags.header === undefined ? null : parseHeaders(flags.header, problems)
  if (headers !== null) request['headers'] = mergedHeaders<unknown>(objectFields(request['headers']), headers)
  assignDefined(request, {
    method: flags.method,
    body: flags.data,
    send: flags.send,
    sendHex: flags.sendHex,
    stream: flags.stream,
    expect: flags.expect,
    message: flags.message,
  })
  await applyProtoFlags(request, flags, problems)
  await applyBodyFlags(request, flags, problems)
  if (['steps', 'script', 'scenarios'].every((name) => raw[name] === undefined)) {
    raw.request = request
    applyChatFlags(raw, request, flags, problems)
  } else if (raw['script'] !== undefined) refuseRequestFlags(raw, flags, problems)
  else {
    const { header: _, ...others } = flags
    refuseRequestFlags(raw, others, problems)
    if (headers !== null) Object.assign(raw, withHeadersInAll(raw, headers, given))
  }
}

/** Refuses flags such as `--method` if the task has several requests, because it is unclear which one they mean. */
function refuseRequestFlags(raw: RawTask, flags: RunFlags, problems: Problem[]): void {
  const where =
    raw['script'] !== undefined
      ? { why: 'the requests are in the script', hint: 'Set it in the script.' }
      : raw['scenarios'] !== undefined
        ? { why: 'the task has scenarios with their own requests', hint: 'Set it in the task file.' }
        : { why: 'the task has steps, each with its own request', hint: 'Set it in the steps of the task file.' }
  for (const [flag, name] of REQUEST_FLAGS)
    if (flags[flag] !== undefined)
      problems.push({ path: name, message: `This flag cannot be used here, because ${where.why}.`, hint: where.hint })
}

const REQUEST_FLAGS = [
  ['method', '--method'],
  ['data', '--data'],
  ['dataFile', '--data-file'],
  ['form', '--form'],
  ['dataUrlencode', '--data-urlencode'],
  ['header', '--header'],
  ['send', '--send'],
  ['sendHex', '--send-hex'],
  ['stream', '--stream'],
  ['chat', '--chat'],
  ['prompt', '--prompt'],
  ['maxTokens', '--max-tokens'],
  ['expect', '--expect'],
  ['message', '--message'],
  ['proto', '--proto'],
] as const satisfies [keyof RunFlags, string][]

/** Adds headers to all requests of a task, except those over TCP, which has no headers. */
function withHeadersInAll(task: RawTask, flagged: Record<string, string | string[]>, given: Fields): Fields {
  const values = {
    env: { ...process.env, ...objectFields(task['env']), ...given },
    vars: { ...objectFields(task['vars']), ...given },
  }
  return mapParts(task, (part) => {
    const { request, postman } = part
    if (!isRecord(request) || protocolOf(filledUrl(String(request['url']), values)) === 'tcp') return part
    return {
      ...part,
      request: { ...request, headers: mergedHeaders<unknown>(objectFields(request['headers']), flagged) },
      ...(isRecord(postman) && {
        postman: { ...postman, given: [...new Set([postman['given'] ?? [], Object.keys(flagged)].flat())] },
      }),
    }
  })
}

/** Names that differ only in case are one header with several values. The first spelling is kept. */
export function parseHeaders(lines: string[], problems: Problem[]): Record<string, string | string[]> {
  const headers: Record<string, string | string[]> = {}
  for (const line of lines) {
    const at = line.indexOf(':')
    if (at < 1) {
      problems.push({
        path: '--header',
        message: `"${line}" is not a valid header.`,
        hint: 'Write a name, a colon and a value, e.g. "Accept: text/html".',
      })
      continue
    }
    const [written, value] = [line.slice(0, at).trim(), line.slice(at + 1).trim()]
    const name = writtenHeaderName(headers, written) ?? written
    const before = headers[name]
    headers[name] = before === undefined ? value : [before, value].flat()
  }
  return headers
}

async function applyProtoFlags(request: Fields, { proto, protoPath }: RunFlags, problems: Problem[]): Promise<void> {
  if (proto === undefined)
    return void (
      protoPath !== undefined &&
      problems.push({
        path: '--proto-path',
        message: 'This flag has no effect without a .proto file.',
        hint: 'Add the file with --proto FILE, or remove --proto-path.',
      })
    )
  delete request['descriptor']
  Object.assign(request, await withDescriptor({ proto, protoPath }, '--proto', process.cwd(), problems))
}

/** A body given by flags replaces the body in the file. */
async function applyBodyFlags(request: Fields, flags: RunFlags, problems: Problem[]): Promise<void> {
  const given = [flags.data, flags.dataFile, flags.form, flags.dataUrlencode].some((flag) => flag !== undefined)
  if (!given) return
  for (const name of BODIES) delete request[name]
  assignDefined(request, { body: flags.data })
  if (isRowPath(flags.dataFile)) request['bodyFile'] = flags.dataFile
  else if (flags.dataFile !== undefined)
    Object.assign(request, await bodyOf(flags.dataFile, request, '--data-file', problems))
  if (flags.dataUrlencode !== undefined) request['form'] = parseFields(flags.dataUrlencode, problems)
  if (flags.form !== undefined) {
    const parts = await parseParts(flags.form, problems)
    if (parts.length > 0) request['multipart'] = parts
  }
}

const BODIES = ['body', 'bodyBase64', 'bodyFile', 'upload', 'form', 'multipart']

function parseFields(written: string[], problems: Problem[]): Record<string, string | string[]> {
  const fields: Record<string, string | string[]> = {}
  for (const pair of written) {
    const [, name, value = ''] = /^([^=]+)=([^]*)$/.exec(pair) ?? []
    if (name === undefined)
      problems.push({
        path: '--data-urlencode',
        message: `"${pair.slice(0, 60)}" is not a valid form field.`,
        hint: 'Write name=value, e.g. user=ada.',
      })
    else fields[name] = fields[name] === undefined ? value : [fields[name], value].flat()
  }
  return fields
}

async function parseParts(written: string[], problems: Problem[]): Promise<unknown[]> {
  const parts = await Promise.all(written.map(async (part) => ({ part, read: await partOf(part, problems) })))
  for (const { part, read } of parts)
    if (read === null)
      problems.push({
        path: '--form',
        message: `"${part.slice(0, 60)}" is not a valid form field.`,
        hint: 'Write name=text or name=@file, e.g. photo=@cat.png.',
      })
  return parts.flatMap(({ read }) => (read === null ? [] : [read]))
}

/** Reads a part of a form in the syntax of curl's -F, with its file. Null if it is not valid. */
async function partOf(written: string, problems: Problem[]): Promise<Fields | null> {
  const part = readFormPart(written)
  if (part === null || part.name === '') return null
  const { sign, content, ...given } = part
  if (sign === '') return { ...given, value: content }
  if (sign === '@') return partWithFile({ ...given, file: content }, '--form', process.cwd(), problems)
  const bytes = await readContent(resolve(content), '--form', problems)
  if (bytes !== null && !Buffer.isBuffer(bytes)) return { contentType: 'text/plain', ...given, upload: bytes }
  return { ...given, value: bytes?.toString('utf8') ?? '' }
}

/**
 * Reads the files named in the requests and the code of a task. Small ones become part of it, so the nodes do not need them. A
 * file that cannot be read is reported with its path in the task.
 */
export async function readRequestFiles(raw: RawTask, folder: string, problems: Problem[]): Promise<void> {
  await readCodeFiles(raw, folder, problems)
  Object.assign(raw, await requestsWithFiles(raw, '', folder, problems))
  const { scenarios } = raw
  if (!isRecord(scenarios)) return
  const read = Object.entries(scenarios).map(async ([name, scenario]) => {
    const at = `${joinPath('scenarios', name)}.`
    return [
      name,
      isRecord(scenario) ? { ...scenario, ...(await requestsWithFiles(scenario, at, folder, problems)) } : scenario,
    ] as const
  })
  raw['scenarios'] = Object.fromEntries(await Promise.all(read))
}

/**
 * Returns the requests of a task or scenario, with the files that they name replaced by their contents.
 * @param at prefix of the requests' paths in the task.
 */
async function requestsWithFiles(
  { request, steps }: Fields,
  at: string,
  folder: string,
  problems: Problem[],
): Promise<Fields> {
  const read = async (step: unknown, i: number): Promise<unknown> =>
    isRecord(step) && isRecord(step['request'])
      ? { ...step, request: await withFiles(step['request'], `${at}steps[${i}].request`, folder, problems) }
      : step
  return {
    ...(isRecord(request) ? { request: await withFiles(request, `${at}request`, folder, problems) } : {}),
    ...(Array.isArray(steps) ? { steps: await Promise.all(steps.map(read)) } : {}),
  }
}

/**
 * Replaces the files named in a request by their contents.
 * @param at path of the request in the task.
 * @param folder base of relative paths.
 */
async function withFiles(written: Fields, at: string, folder: string, problems: Problem[]): Promise<Fields> {
  const request = await withDescriptor(written, at, folder, problems)
  const { bodyFile, ...rest } = request
  const { multipart } = rest
  const parts = Array.isArray(multipart)
    ? {
        multipart: await Promise.all(
          multipart.map((part: unknown, i) => partWithFile(part, `${at}.multipart[${i}]`, folder, problems)),
        ),
      }
    : {}
  if (typeof bodyFile !== 'string' || isRowPath(bodyFile)) return { ...request, ...parts }
  return { ...rest, ...parts, ...(await bodyOf(resolveWritten(folder, bodyFile), rest, `${at}.bodyFile`, problems)) }
}

async function partWithFile(part: unknown, at: string, folder: string, problems: Problem[]): Promise<Fields> {
  const { file, ...rest } = part as Fields
  if (typeof part !== 'object' || part === null || typeof file !== 'string' || isRowPath(file)) return part as Fields
  const path = resolveWritten(folder, file)
  const bytes = await readContent(path, at === '--form' ? at : `${at}.file`, problems)
  const type = mimeTypeOf(file)
  return {
    filename: literally(basename(path)),
    ...(type === undefined ? {} : { contentType: type }),
    ...rest,
    ...(bytes === null || Buffer.isBuffer(bytes) ? { base64: bytes?.toString('base64') ?? '' } : { upload: bytes }),
  }
}

/** Converts a file to a body. Text stays text, so that variables in it are replaced; other bytes become base64. */
async function bodyOf(path: string, { headers }: Fields, at: string, problems: Problem[]): Promise<Fields> {
  const bytes = await readContent(path, at, problems)
  if (bytes === null) return {}
  if (!Buffer.isBuffer(bytes)) return { upload: bytes }
  try {
    const body = textOfBody(bytes, basename(path), contentTypeOf(Object(headers) as Record<string, string>))
    return body === null ? { bodyBase64: bytes.toString('base64') } : { body }
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    problems.push({ ...error.problems[0]!, path: at })
    return {}
  }
}

/** Returns the bytes of a small file, and the description of a large one, which is read while it is sent. */
async function readContent(path: string, at: string, problems: Problem[]): Promise<Buffer | UploadSpec | null> {
  try {
    if ((await stat(path)).size <= MAX_BODY_BYTES) return await readFile(path)
    return await (await import('../../data/upload-files.ts')).describeUpload(resolve(path))
  } catch (cause) {
    problems.push({
      path: at,
      message: `cannot read ${path}: ${unreadableFileReason(cause)}.`,
      hint: path.includes('{{')
        ? 'The only variables that a path can contain are columns of a data file.'
        : 'Check the path.',
    })
    return null
  }
}

/**
 * Replaces the .proto file of a request by its compiled descriptor, so that the nodes of a cluster do not need the
 * file.
 * @param at path of the request in the task, or the flag that named the file. @param folder base of relative paths.
 */
async function withDescriptor(request: Fields, at: string, folder: string, problems: Problem[]): Promise<Fields> {
  const { proto, protoPath, ...rest } = request
  if (typeof proto !== 'string' || rest['descriptor'] !== undefined) return request
  const { readProtoOnce } = await import('../../proto/read-proto.ts')
  const folders = [protoPath]
    .flat()
    .filter((path) => typeof path === 'string')
    .map((path) => resolveWritten(folder, path))
  const read = await readProtoOnce(resolveWritten(folder, proto), folders)
  if (read.ok) return { ...rest, proto: basename(proto), descriptor: read.descriptor }
  problems.push({ ...read.problem, path: at.startsWith('--') ? at : `${at}.proto` })
  return rest
}
