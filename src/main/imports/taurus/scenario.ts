import { peek } from '../common/accounting.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { member, record, text, writtenOf, type Foreign } from '../common/foreign.ts'
import { argumentsOf, element, type Settings } from './elements.ts'
import { addressOf, requestElements, timeoutOf } from './requests.ts'
import { headerElements, scriptsOf } from './responses.ts'
import { settingEntries, flagOf, fullForm, settingList } from './values.ts'

/** The elements of a JMeter plan for a scenario: its settings, data and requests. */
export class ScenarioReader {
  readonly #config: Foreign
  readonly #files: FilesBeside
  /** Environment variables that the configuration sets. */
  readonly #environment: ReadonlyMap<string, string>
  /** Names of the scenarios that are being read, because they can include each other. */
  readonly #open: string[] = []

  constructor(config: Foreign, execution: Foreign, files: FilesBeside) {
    this.#config = config
    this.#files = files
    this.#environment = new Map([
      ...settingEntries(member(config['settings'], 'env')),
      ...settingEntries(execution['env']),
    ])
  }

  elements(settings: Foreign): string[] {
    const variables = new Map([...this.#environment, ...settingEntries(settings['variables'])])
    const requests = requestElements(settings['requests'], {
      settings,
      variables,
      included: (name) => this.#included(name),
    })
    const address = text(settings['default-address'])
    const defaults = {
      ...(address === undefined ? {} : { ...addressOf(withScheme(address), { variables }), 'HTTPSampler.path': '' }),
      ...timeoutOf(settings['timeout'] ?? '30s'),
      ...embeddedOf(settings),
      'HTTPSampler.contentEncoding': writtenOf(settings['content-encoding']),
    }
    const all = [...variables, ...this.#fromUser(settings, variables)]
    return [
      ...(all.length === 0 ? [] : [element('Arguments', 'variables', argumentsOf(all))]),
      element('ConfigTestElement', 'default-address', defaults),
      ...headerElements(settings),
      ...(flagOf(settings['store-cache']) === false ? [] : [cacheOf(settings)]),
      ...(flagOf(settings['store-cookie']) === false ? [] : [cookiesOf(settings)]),
      ...authorizationOf(settings['authorization']),
      ...settingList(settings['data-sources']).map((one) => dataSource(fullForm(one, 'path'), this.#files)),
      ...requests,
      ...scriptsOf(settings),
    ]
  }

  #included(name: string): string[] {
    const scenario = record(member(this.#config['scenarios'], name))
    if (this.#open.includes(name)) return []
    this.#open.push(name)
    const elements = this.elements(scenario)
    this.#open.pop()
    return elements
  }

  /** Taurus also replaces `${NAME}` by environment variables. */
  #fromUser(settings: Foreign, known: ReadonlyMap<string, string>): [string, string][] {
    const written = peek(() => JSON.stringify(settings))
    const names = new Set([...written.matchAll(/\$\{([A-Z][A-Z0-9_]*)\}/g)].map(([, name]) => name!))
    const isSet = (name: string): boolean => known.has(name) || written.includes(`"${name}"`)
    return [...names].filter((name) => !isSet(name)).map((name) => [name, `\${__P(${name})}`])
  }
}

/** By default, Taurus loads the files of pages, four at the same time. */
function embeddedOf(settings: Foreign): Settings {
  return {
    'HTTPSampler.image_parser': flagOf(settings['retrieve-resources']) !== false,
    'HTTPSampler.concurrentDwn': true,
    'HTTPSampler.concurrentPool': writtenOf(settings['concurrent-pool-size'] ?? 4),
    'HTTPSampler.embedded_url_re': writtenOf(settings['retrieve-resources-regex']),
  }
}

function cacheOf(settings: Foreign): string {
  const isDefault = settings['store-cache'] === undefined
  return element('CacheManager', 'store-cache', { clearEachIteration: true, useExpires: true, isDefault })
}

function cookiesOf(settings: Foreign): string {
  const cookies = settingList(settings['cookies'])
    .map(record)
    .map(({ name, value, domain, path, secure }) => ({
      'TestElement.name': writtenOf(name),
      'Cookie.value': writtenOf(value),
      'Cookie.domain': writtenOf(domain),
      'Cookie.path': writtenOf(path),
      'Cookie.secure': flagOf(secure) === true,
    }))
  return element('CookieManager', 'store-cookie', { 'CookieManager.cookies': cookies })
}

function withScheme(address: string): string {
  return /^(?:https?:\/\/|\$\{)/i.test(address) ? address : `http://${address}`
}

function authorizationOf(value: unknown): string[] {
  const { list } = record(value)
  const entries = settingList(list ?? value).map(record)
  return entries.length === 0
    ? []
    : [
        element('AuthManager', 'authorization', {
          'AuthManager.auth_list': entries.map((one) => ({
            'Authorization.url': writtenOf(one['url'] ?? one['domain']),
            'Authorization.username': writtenOf(one['name'] ?? one['username']),
            'Authorization.password': writtenOf(one['password']),
            'Authorization.mechanism': writtenOf(one['mechanism']).toUpperCase(),
          })),
        }),
      ]
}

function dataSource(source: Foreign, files: FilesBeside): string {
  const isEndless = flagOf(source['loop']) !== false
  const path = writtenOf(source['path'])
  const [line = ''] = files.roughStartOf(path).split('\n')
  // Detect the delimiter, as Taurus does.
  const found = [';', '\t', '|'].find((sign) => line.split(sign).length > line.split(',').length) ?? ','
  return element(flagOf(source['random-order']) === true ? 'RandomCSVDataSetConfig' : 'CSVDataSet', path, {
    filename: path,
    fileEncoding: writtenOf(source['encoding']),
    variableNames: settingList(source['variable-names']).map(writtenOf).join(','),
    delimiter: source['delimiter'] === 'tab' ? '\t' : writtenOf(source['delimiter'] ?? found),
    quotedData: flagOf(source['quoted']) === true,
    recycle: isEndless,
    stopThread: !isEndless,
    randomOrder: flagOf(source['random-order']) === true,
  })
}
