import { messagesOf } from '../message.ts'

/** Messages about signatures, and about variables in bodies. */
export const values = {
  'digest.empty': '{name} needs the values to hash.',
  'digest.key': '{name} needs the name of its key first, such as env.SECRET.',
  'digest.parentheses': 'The parentheses in {name} do not match, or are nested too deeply.',
  'digest.example': 'For example, write {{hmac-sha256 env.SECRET (now s) "." body}}.',
  'digest.bodyPlace': 'The body can only be signed in the URL and the headers of an HTTP request.',
  'digest.pathPlace': 'The path can only be signed in the headers of an HTTP request.',
  'digest.nameValues': 'Name the single values instead.',
  'warning.formWithoutType':
    'The body looks like a form, but the request has no Content-Type, so variables in it are not escaped either.',
  'warning.useForm': 'Use form (--data-urlencode), or add the header Content-Type: application/x-www-form-urlencoded.',
  'warning.bracesAsText': '{variable} is not a value that can be used here, so it is taken as text.',
} as const

export const msg = messagesOf(values)
