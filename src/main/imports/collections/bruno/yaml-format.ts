import { parseValueByDataType, toBool } from '@usebruno/common/utils'
import { isScalar, Scalar, type Document, type LineCounter } from 'yaml'
import type { NamedValue, ScriptKind } from '../../../../shared/task/bruno-plan.ts'
import { accounted, noteUnread, tracked } from '../../common/accounting.ts'
import { list, number, record, text, type Foreign } from '../../common/foreign.ts'
import { ImportNotes } from '../../common/notes.ts'
import { enabled } from '../../postman/body.ts'
import type { Body, Format, Level, Request, TokenParameter } from './model.ts'
import { IMPORT_LIMITS } from '../../../../shared/input-limits.ts'
import { parseYaml } from '../../../../shared/task-text/yaml-document.ts'

/** Reads the files of OpenCollection as Bruno does. Its own parser of them would add a second YAML library and Faker. */

/** See `noteUnread`. */
const NO_EFFECT = `$.opencollection $.info $.docs $.examples $.app $.bundled $.extensions $.config description
  params.*.* actions.*.selector.method actions.*.variable.scope settings.forwardAuthorizationHeader`

const SCRIPT_TYPES: Readonly<Record<string, ScriptKind>> = {
  'before-request': 'before',
  'after-response': 'after',
  tests: 'tests',
}

export const YAML_FORMAT: Format = {
  ending: '.yml',
  ofCollection: 'opencollection.yml',
  ofFolder: 'folder.yml',
  ofConfig: 'opencollection.yml',
  config(written) {
    const { info, extensions, config } = new YamlFile(written).content
    const { scripts, presets } = record(record(extensions)['bruno'])
    const { proxy, clientCertificates } = record(config)
    return {
      name: text(record(info)['name']),
      isSequential: record(scripts)['flow'] === 'sequential',
      defaultEnvironment: text(record(presets)['defaultEnvironment']),
      hasProxy: record(proxy)['inherit'] === false && record(proxy)['disabled'] !== true,
      certificates: enabled(clientCertificates).map((one) => ({
        domain: text(one['domain']),
        passphrase: text(one['passphrase']),
        ...(one['type'] === 'pkcs12'
          ? { pfx: text(one['pkcs12FilePath']) }
          : { cert: text(one['certificateFilePath']), key: text(one['privateKeyFilePath']) }),
      })),
    }
  },
  level(written, path, notes) {
    const file = new YamlFile(written)
    const request = record(file.content['request'])
    const level = levelOf(file, path, request, 'request', request['auth'])
    file.noteRest(path, notes)
    return level
  },
  request(written, path, notes) {
    // A collection often shares its folder with the YAML files of other tools.
    if (!/^["']?info["']?:/m.test(written)) return null
    const file = new YamlFile(written)
    const type = text(record(file.content['info'])['type'])
    if (type === undefined || !/^(?:http|graphql|grpc|websocket)$/.test(type)) return null
    const request = requestOf(file, path, type)
    if (request.kind === 'http') file.noteRest(path, notes)
    return request
  },
  environment(written) {
    const { variables, externalSecrets, extends: parent } = new YamlFile(written).content
    const external = list(record(externalSecrets)['variables']).map((one) => ({ ...record(one), secret: true }))
    return {
      extends: parent,
      variables: [...list(variables), ...external]
        .map(record)
        .map(({ name, value, disabled, secret }) => ({
          name: stringOf(name),
          value: secret === true ? '' : typedValue(value),
          enabled: disabled !== true,
          secret: secret === true,
        })),
    }
  },
}

class YamlFile {
  readonly content: Foreign
  readonly #lines: LineCounter
  readonly #document: Document

  constructor(written: string) {
    const { document, lines } = parseYaml(written, IMPORT_LIMITS)
    this.#lines = lines
    this.#document = document
    const [error] = this.#document.errors
    if (error !== undefined) throw new Error(`it is not valid YAML in line ${this.#lineAt(error.pos[0])}`)
    this.content = tracked(record(this.#document.toJS()))
  }

  /** Where a text begins. */
  lineOf(path: readonly unknown[]): number {
    const node = this.#document.getIn(path, true)
    if (!isScalar(node)) return 1
    return (
      this.#lineAt(node.range![0]) + (node.type === Scalar.BLOCK_LITERAL || node.type === Scalar.BLOCK_FOLDED ? 1 : 0)
    )
  }

  noteRest(path: string, notes: ImportNotes): void {
    const unread = new ImportNotes()
    noteUnread(this.content, NO_EFFECT, unread)
    for (const { what } of unread.skipped) notes.skip(`${path}: ${what}`, 'unsupported')
  }

  #lineAt(offset: number): number {
    return this.#lines.linePos(offset).line
  }
}

const stringOf = (value: unknown): string => text(value) ?? ''

function pairsOf(entries: unknown): NamedValue[] {
  return enabled(entries).map(({ name, value }) => [stringOf(name), stringOf(value)])
}

/** A plain value is a text, even if YAML reads it as a number. */
function typedValue(value: unknown): unknown {
  const { type, data } = record(value)
  return type === undefined ? stringOf(value) : parseValueByDataType(stringOf(data), type as never)
}

/** @param holder the field with scripts, variables and actions. */
function levelOf(file: YamlFile, path: string, { headers }: Foreign, holder: string, auth: unknown): Level {
  const { name, seq, tags } = record(file.content['info'])
  const { scripts, variables, actions } = record(file.content[holder])
  const code = list(scripts).flatMap((script, i) => {
    const kind = SCRIPT_TYPES[stringOf(record(script)['type'])]
    const content = kind && stringOf(record(script)['code'])
    return content?.trim()
      ? [[kind!, { text: content, line: file.lineOf([holder, 'scripts', i, 'code']) }] as const]
      : []
  })
  const settings = enabled(actions).filter(({ type, phase }) => type === 'set-variable' && phase === 'after-response')
  return {
    path,
    name: text(name),
    seq: number(seq),
    tags: list(tags).map(String),
    headers: pairsOf(headers),
    auth: authOf(auth),
    variables: Object.fromEntries(enabled(variables).map(({ name: key, value }) => [stringOf(key), typedValue(value)])),
    responseVariables: settings.map(({ variable, selector }) => [
      stringOf(record(variable)['name']),
      stringOf(record(selector)['expression']),
    ]),
    scripts: Object.fromEntries(code),
  }
}

function requestOf(file: YamlFile, path: string, type: string): Request {
  const { [type]: written, runtime, settings: given } = file.content
  const request = record(written)
  const { url, method, params, body, auth = record(runtime)['auth'] } = request
  const settings = record(given)
  const { query, variables } = type === 'graphql' ? record(body) : {}
  const maxRedirects = number(settings['maxRedirects']) ?? (given ? 5 : undefined)
  return {
    ...levelOf(file, path, request, 'runtime', auth),
    kind: type === 'websocket' ? type : type === 'grpc' ? 'other' : 'http',
    method: text(method) ?? (type === 'graphql' ? 'POST' : type === 'grpc' ? '' : 'GET'),
    url: stringOf(url),
    pathParams: pairsOf(list(params).filter((one) => record(one)['type'] === 'path')),
    body:
      type === 'graphql'
        ? { mode: type, query: stringOf(query), variables: stringOf(variables) }
        : bodyOf(record(body)),
    assertions: enabled(record(runtime)['assertions']).map(({ expression, operator, value }) => [
      stringOf(expression),
      value == null ? stringOf(operator) : `${stringOf(operator)} ${[value].flat().map(stringOf).join(',')}`,
    ]),
    settings: {
      encodeUrl: Boolean(given) && toBool(settings['encodeUrl'], true),
      timeoutMs: number(settings['timeout']) ?? 0,
      maxRedirects: toBool(settings['followRedirects'], true) ? maxRedirects : 0,
      omitHeaders: list(settings['omitHeaders']).map(String),
    },
  }
}

function bodyOf(body: Foreign): Body {
  const mode = body['type']
  switch (mode) {
    case 'json':
    case 'text':
    case 'xml':
    case 'sparql': {
      const { data } = body
      return { mode, text: typeof data === 'object' && data !== null ? JSON.stringify(data) : stringOf(data) }
    }
    case 'form-urlencoded':
      return { mode: 'form', fields: pairsOf(body['data']) }
    case 'multipart-form': {
      const parts = enabled(body['data']).map(({ name, type, value, contentType }) => ({
        name: stringOf(name),
        value: type === 'file' ? [value ?? []].flat().map(stringOf) : stringOf(value),
        contentType: stringOf(contentType),
      }))
      return { mode: 'multipart', parts }
    }
    case 'file': {
      const { filePath, contentType } = record(list(body['data']).find((one) => record(one)['selected'] === true))
      accounted(body['data'])
      return { mode, path: stringOf(filePath), contentType: stringOf(contentType) }
    }
    default:
      return { mode: 'none' }
  }
}

function authOf(auth: unknown): Level['auth'] {
  const settings = record(auth)
  const mode = auth === 'inherit' ? auth : (text(settings['type']) ?? 'none')
  accounted(auth)
  if (mode === 'apikey' && settings['placement'] === 'query')
    return { mode, settings: { ...settings, placement: 'queryparams' } }
  if (mode !== 'oauth2') return { mode, settings }
  const { flow, accessTokenUrl, scope, credentials, resourceOwner, tokenConfig, additionalParameters } = settings
  const { id, source, placement } = record(tokenConfig)
  const { header, query } = record(placement)
  const parameters = list(record(additionalParameters)['accessTokenRequest']).map(record)
  const places: readonly TokenParameter['place'][] = ['query', 'body']
  return {
    mode,
    settings: {
      ...record(credentials),
      ...record(resourceOwner),
      grantType: flow === 'resource_owner_password_credentials' ? 'password' : flow,
      accessTokenUrl,
      scope,
      credentialsPlacement: record(credentials)['placement'],
      credentialsId: id,
      tokenSource: source,
      tokenPlacement: header !== undefined ? 'header' : query !== undefined ? 'url' : undefined,
      tokenHeaderPrefix: header,
      tokenQueryKey: query,
      autoFetchToken: record(settings['settings'])['autoFetchToken'],
    },
    tokenParameters: parameters.map(({ name, value, placement: place }) => ({
      name: stringOf(name),
      value: stringOf(value),
      place: places.find((one) => one === place) ?? 'header',
    })),
  }
}
