import { encodeFormField } from '../../shared/task/request/form-text.ts'
import { originalBytes } from './body-text.ts'

/** URL-encodes the name or value of a form field as k6 does: spaces become `+`. */
export function escapeField(text: string): string {
  const bytes = originalBytes(text)?.toString('latin1')
  return (bytes?.replace(/[^\w.~-]/g, escaped) ?? encodeFormField(text)).replaceAll('%20', '+')
}

function escaped(byte: string): string {
  return `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`
}
