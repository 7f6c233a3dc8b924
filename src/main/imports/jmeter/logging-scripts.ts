/** Recognizes scripts that only read variables, compare them and write to the log. */

const TEXT = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g
const DECLARES = /\b(?:def|var|let|const|String|[Bb]oolean|int|Integer|[Ll]ong)\s+(\w+)(?=\s*=)/g
const READS_OR_LOGS =
  /(?<![.\w])(?:log\.(?:trace|debug|info|warn|error)|(?:System\.out\.|OUT\.)?print(?:ln)?|vars\.get|prev\.getResponse(?:Code|Message|DataAsString)|String\.valueOf|Integer\.parseInt)\s*\(|\.(?:equals|equalsIgnoreCase|contains|toString|length|trim|isEmpty)\s*\(/g
const KEYWORD = /^(?:if|else|true|false|null|\d+)$/

/** @param code without comments. Any word that is not known to be harmless counts as an effect. */
export function onlyLogs(code: string): boolean {
  // JMeter and Groovy execute what is in `${…}`, also within a text.
  if (/\$\{(?!\w+\})/.test(code)) return false
  const bare = code.replace(TEXT, '0')
  const locals = new Set([...bare.matchAll(DECLARES)].map(([, name]) => name))
  const words = bare.replace(DECLARES, '').replace(READS_OR_LOGS, '(')
  return (words.match(/[\w.$]+/g) ?? []).every((word) => KEYWORD.test(word) || locals.has(word))
}
