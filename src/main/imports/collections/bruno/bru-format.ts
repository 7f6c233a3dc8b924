import lang from '@usebruno/lang'
import type { NamedValue } from '../../../../shared/task/bruno-plan.ts'
import { list, number, record, text, type Foreign } from '../../common/foreign.ts'
import type { Body, Format, Level, Script, TokenParameter } from './model.ts'
import { IMPORT_LIMITS } from '../../../../shared/input-limits.ts'
import { parseJson } from '../../../../shared/json-text.ts'

/** Reads `.bru` files with Bruno's own parser, which refuses any block that it does not know. */

export const BRU_FORMAT: Format = {
  ending: '.bru',
  ofCollection: 'collection.bru',
  ofFolder: 'folder.bru',
  ofConfig: 'bruno.json',
  config(written) {
    const { name, scripts, presets, proxy, clientCertificates } = record(parseJson(written, IMPORT_LIMITS))
    const { enabled, inherit, disabled } = record(proxy)
    return {
      name: text(name),
      isSequential: record(scripts)['flow'] === 'sequential',
      defaultEnvironment: text(record(presets)['defaultEnvironment']),
      hasProxy: enabled === true || (inherit === false && disabled !== true),
      certificates: list(record(clientCertificates)['certs'])
        .map(record)
        .filter(({ disabled }) => disabled !== true)
        .map(({ domain, passphrase, type, certFilePath, keyFilePath, pfxFilePath }) => ({
          domain: text(domain),
          passphrase: text(passphrase),
          ...(type === 'pfx' ? { pfx: text(pfxFilePath) } : { cert: text(certFilePath), key: text(keyFilePath) }),
        })),
    }
  },
  level(written, path) {
    const file = parsed(written, (one) => lang.collectionBruToJson(one))
    return levelOf(file, text(record(file['auth'])['mode']), written, path)
  },
  request(written, path) {
    const file = parsed(written, (one) => lang.bruToJsonV2(one))
    const { method, url, auth, body } = record(file['http'] ?? file['grpc'])
    const { type } = record(file['meta'])
    const { encodeUrl, timeout, followRedirects, maxRedirects, omitHeaders } = record(file['settings'])
    if (type === 'app') return null
    return {
      ...levelOf(file, text(auth), written, path),
      kind: type === 'ws' ? 'websocket' : type === 'grpc' ? 'other' : 'http',
      method: text(method) ?? '',
      url: text(url) ?? '',
      pathParams: pairsOf(list(file['params']).filter((one) => record(one)['type'] === 'path')),
      body: bodyOf(text(body), record(file['body'])),
      assertions: pairsOf(file['assertions']),
      settings: {
        encodeUrl: encodeUrl === true,
        timeoutMs: number(timeout) ?? 0,
        maxRedirects: followRedirects === false ? 0 : number(maxRedirects),
        omitHeaders: list(omitHeaders).map(String),
      },
    }
  },
  environment(written) {
    const { variables, externalSecrets, extends: parent } = parsed(written, (one) => lang.bruToEnvJsonV2(one))
    const external = list(record(externalSecrets)['variables']).map((one) => ({
      ...record(one),
      value: '',
      secret: true,
    }))
    return {
      extends: parent,
      variables: [...list(variables), ...external]
        .map(record)
        .map(({ name, value, enabled, secret }) => ({
          name: text(name) ?? '',
          value: value ?? '',
          enabled: enabled !== false,
          secret: secret === true,
        })),
    }
  },
}

/** The parser is slow, so it does not get the long blocks that are never sent. Its message would quote the file. */
function parsed(written: string, parse: (text: string) => unknown): Foreign {
  const needed = written.replace(/^(?:docs|example) *\{\n(?:.*\n)*?\}/gm, (block) => block.replace(/[^\n]+/g, ''))
  try {
    return record(parse(needed))
  } catch (cause) {
    const line = /^Line (\d+)/.exec((cause as Error).message)?.[1]
    throw new Error(`Bruno finds a syntax error${line === undefined ? '' : ` in line ${line}`}`, { cause })
  }
}

function enabledOf(entries: unknown): Foreign[] {
  return list(entries)
    .map(record)
    .filter(({ enabled }) => enabled !== false)
}

function pairsOf(entries: unknown): NamedValue[] {
  return enabledOf(entries).map(({ name, value }) => [text(name) ?? '', text(value) ?? ''])
}

function levelOf(file: Foreign, mode: string | undefined, written: string, path: string): Level {
  const { name, seq, tags } = record(file['meta'])
  const { req: before, res: after } = record(file['script'])
  const { req: variables, res: responseVariables } = record(file['vars'])
  const script = (kind: string, block: string, content: unknown): Record<string, Script> => {
    const head = [...written.matchAll(new RegExp(`^${block}[ \\t]*\\{\\n*`, 'gm'))].at(-1)
    const line = written.slice(0, (head?.index ?? 0) + (head?.[0].length ?? 0)).split('\n').length
    return text(content)?.trim() ? { [kind]: { text: text(content)!, line } } : {}
  }
  const parameters = (place: TokenParameter['place'], block: string): TokenParameter[] =>
    pairsOf(file[`oauth2_additional_parameters_access_token_req_${block}`]).map(([key, value]) => ({
      name: key,
      value,
      place,
    }))
  return {
    path,
    name: text(name),
    seq: seq === undefined ? undefined : (number(Number(seq)) ?? 1),
    tags: list(tags).map(String),
    headers: pairsOf(file['headers']),
    auth: {
      mode: mode || 'none',
      settings: record(record(file['auth'])[mode ?? '']),
      tokenParameters: [
        ...parameters('header', 'headers'),
        ...parameters('query', 'queryparams'),
        ...parameters('body', 'bodyvalues'),
      ],
    },
    variables: Object.fromEntries(enabledOf(variables).map(({ name: key, value }) => [text(key) ?? '', value])),
    responseVariables: pairsOf(responseVariables),
    scripts: {
      ...script('before', 'script:pre-request', before),
      ...script('after', 'script:post-response', after),
      ...script('tests', 'tests', file['tests']),
    },
  }
}

function bodyOf(mode: string | undefined, bodies: Foreign): Body {
  const content = bodies[mode ?? '']
  switch (mode) {
    case 'json':
    case 'text':
    case 'xml':
    case 'sparql':
      return { mode, text: text(content) ?? '' }
    case 'formUrlEncoded':
      return { mode: 'form', fields: pairsOf(content) }
    case 'multipartForm': {
      const parts = enabledOf(content).map(({ name, type, value, contentType }) => ({
        name: text(name) ?? '',
        value: type === 'file' ? list(value).map(String) : (text(value) ?? ''),
        contentType: text(contentType) ?? '',
      }))
      return { mode: 'multipart', parts }
    }
    case 'graphql':
      return { mode, query: text(record(content)['query']) ?? '', variables: text(record(content)['variables']) ?? '' }
    case 'file': {
      const { filePath, contentType } = record(list(content).find((one) => record(one)['selected'] === true))
      return { mode, path: text(filePath) ?? '', contentType: text(contentType) ?? '' }
    }
    default:
      return { mode: 'none' }
  }
}
