import { messagesOf } from '../message.ts'

/** Messages about the syntax of task files. */
export const yaml = {
  'yaml.tab': 'This line is indented with a tab.',
  'yaml.useSpaces': 'Indent with spaces.',
  'yaml.indent': 'The indentation of this line does not match the lines around it.',
  'yaml.indentAlike': 'Indent all fields of a group by the same number of spaces.',
  'yaml.secondDocument': 'A second YAML document begins here.',
  'yaml.oneTask': 'Write only one task per file.',
  'yaml.notClosed': 'A quote or bracket was opened, but not closed.',
  'yaml.close': 'Add the missing quote or bracket.',
  'yaml.colon': 'The value contains a colon and a space, which YAML reads as a new field.',
  'yaml.escape': 'Within double quotes, a backslash begins an escape sequence.',
  'yaml.singleQuotes': 'Use single quotes (in JSON, double the backslash). In a path, you can write / instead.',
  'yaml.start': 'A value cannot begin with this character.',
  'yaml.moreText': 'There is more text after the end of the value.',
  'yaml.removeOne': 'Remove one of them. To set several values, write a list: [a, b].',
  'yaml.correct': 'Correct this line.',
  'yaml.fewerReferences':
    'Use << only with groups of fields that are marked with &name, and use fewer references (*name).',
  'yaml.quoteAll': 'Put the whole value in quotes.',
  'yaml.twice': 'The field {name} appears twice.',
  'yaml.reference': 'YAML reads a value that begins with * as a reference, and &{name} is not defined.',
  'yaml.quote': 'Put it in quotes: {example}',
  'yaml.braces': 'Without quotes, YAML does not read {braces} as text.',
  'yaml.invalid': '{source} is not valid YAML or JSON:',
  'yaml.unreadable': '{source} cannot be read: {reason}.',
} as const

export const msg = messagesOf(yaml)
