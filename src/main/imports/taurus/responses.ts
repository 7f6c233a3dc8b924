import { record, text, writtenOf, type Foreign } from '../common/foreign.ts'
import { element, type Settings } from './elements.ts'
import { settingEntries, flagOf, fullForm, settingList } from './values.ts'

/** Extractors and assertions of a request, as elements of a JMeter plan. Taurus itself converts them in the same way. */

const PLACES: Readonly<Record<string, string>> = { headers: 'true', 'http-code': 'code', url: 'URL' }
const FIELDS: Readonly<Record<string, string>> = { headers: 'response_headers', 'http-code': 'response_code' }

export function extractorsOf(request: Foreign): string[] {
  const each = (kind: string, key: string, write: (name: string, rule: Foreign) => string): string[] =>
    Object.entries(record(request[`extract-${kind}`])).map(([name, rule]) => write(name, fullForm(rule, key)))
  return [
    ...each('regexp', 'regexp', (name, rule) =>
      element('RegexExtractor', name, {
        'RegexExtractor.useHeaders': PLACES[text(rule['subject'])?.toLowerCase() ?? ''] ?? 'false',
        'RegexExtractor.refname': name,
        ...commonOf(rule, 'RegexExtractor.default'),
        'RegexExtractor.regex': writtenOf(rule['regexp']),
        'RegexExtractor.template': templateOf(rule['template']),
        'RegexExtractor.match_number': text(rule['match-no']) ?? '1',
      }),
    ),
    ...each('jsonpath', 'jsonpath', (name, rule) =>
      element('JSONPostProcessor', name, {
        'JSONPostProcessor.referenceNames': name,
        ...commonOf(rule, 'JSONPostProcessor.defaultValues'),
        'JSONPostProcessor.jsonPathExprs': writtenOf(rule['jsonpath']),
        'JSONPostProcessor.match_numbers': text(rule['match-no']) ?? '0',
      }),
    ),
    ...each('css-jquery', 'expression', (name, rule) =>
      element('HtmlExtractor', name, {
        'HtmlExtractor.refname': name,
        ...commonOf(rule, 'HtmlExtractor.default'),
        'HtmlExtractor.expr': writtenOf(rule['expression']),
        'HtmlExtractor.attribute': writtenOf(rule['attribute']),
        'HtmlExtractor.match_number': text(rule['match-no']) ?? '0',
      }),
    ),
    ...each('xpath', 'xpath', (name, rule) =>
      element('XPathExtractor', name, {
        'XPathExtractor.refname': name,
        ...commonOf(rule, 'XPathExtractor.default'),
        'XPathExtractor.xpathQuery': writtenOf(rule['xpath']),
        'XPathExtractor.tolerant': flagOf(rule['use-tolerant-parser']) === true,
        'XPathExtractor.matchNumber': text(rule['match-no']) ?? '1',
      }),
    ),
    ...each('boundary', 'left', (name, rule) =>
      element('BoundaryExtractor', name, {
        'BoundaryExtractor.useHeaders': /headers$/.test(text(rule['subject']) ?? '') ? 'true' : 'false',
        'BoundaryExtractor.refname': name,
        ...commonOf(rule, 'BoundaryExtractor.default'),
        'BoundaryExtractor.lboundary': writtenOf(rule['left']),
        'BoundaryExtractor.rboundary': writtenOf(rule['right']),
        'BoundaryExtractor.match_number': text(rule['match-no']) ?? '1',
      }),
    ),
  ]
}

/** The value if nothing is found, and where to search. */
function commonOf(rule: Foreign, defaultName: string): Settings {
  const scope = writtenOf(rule['scope'])
  return {
    [defaultName]: writtenOf(rule['default'] ?? 'NOT_FOUND'),
    'Sample.scope': rule['from-variable'] === undefined ? scope : 'variable',
  }
}

/** The number of a group, or a template such as `$1$`. */
function templateOf(value: unknown): string {
  const written = text(value) ?? '1'
  return /^\d+$/.test(written) ? `$${written}$` : written
}

/** The bit flags in the `test_type` of a Response Assertion. */
const [CONTAINS, NOT, SUBSTRING] = [2, 4, 16]

export function assertionsOf(request: Foreign): string[] {
  const contains = settingList(request['assert']).map((one) => {
    const rule = fullForm(one, 'contains')
    const patterns = settingList(rule['contains']).map(writtenOf)
    return element('ResponseAssertion', `assert ${patterns.join(', ')}`, {
      'Assertion.test_field': `Assertion.${FIELDS[text(rule['subject'])?.toLowerCase() ?? ''] ?? 'response_data'}`,
      'Assertion.test_type':
        (flagOf(rule['regexp']) === false ? SUBSTRING : CONTAINS) + (flagOf(rule['not']) === true ? NOT : 0),
      'Assertion.assume_success': flagOf(rule['assume-success']) === true,
      'Asserion.test_strings': patterns,
    })
  })
  const paths = settingList(request['assert-jsonpath']).map((one) => {
    const rule = fullForm(one, 'jsonpath')
    return element('JSONPathAssertion', `assert-jsonpath ${writtenOf(rule['jsonpath'])}`, {
      JSON_PATH: writtenOf(rule['jsonpath']),
      EXPECTED_VALUE: writtenOf(rule['expected-value']),
      JSONVALIDATION: flagOf(rule['validate']) === true,
      EXPECT_NULL: flagOf(rule['expect-null']) === true,
      INVERT: flagOf(rule['invert']) === true,
      ISREGEX: flagOf(rule['regexp']) !== false,
    })
  })
  const xpaths = settingList(request['assert-xpath']).map((one) => {
    const rule = fullForm(one, 'xpath')
    return element('XPathAssertion', `assert-xpath ${writtenOf(rule['xpath'])}`, {
      'XPath.xpath': writtenOf(rule['xpath']),
      'XPath.tolerant': flagOf(rule['use-tolerant-parser']) === true,
      'XPath.negate': flagOf(rule['invert']) === true,
    })
  })
  return [...contains, ...paths, ...xpaths]
}

/** Scripts that are executed around a request. */
export function scriptsOf({ jsr223 }: Foreign): string[] {
  return settingList(jsr223).map((one) => {
    const rule = fullForm(one, 'script-text')
    const type = rule['execute'] === 'before' ? 'JSR223PreProcessor' : 'JSR223PostProcessor'
    return element(type, text(rule['script-file']) ?? 'jsr223', {
      scriptLanguage: text(rule['language']) ?? 'groovy',
      filename: writtenOf(rule['script-file']),
      script: writtenOf(rule['script-text']),
    })
  })
}

/** Headers, which each request and scenario can have. */
export function headerElements({ headers }: Foreign): string[] {
  const entries = settingEntries(headers)
  return entries.length === 0
    ? []
    : [
        element('HeaderManager', 'headers', {
          'HeaderManager.headers': entries.map(([name, value]) => ({ 'Header.name': name, 'Header.value': value })),
        }),
      ]
}
