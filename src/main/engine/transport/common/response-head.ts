/**
 * Reason phrases (RFC 9110 §15 and the IANA registry). The server's own phrase is ignored, because different phrases
 * would split the counts of one status.
 */
const REASONS: Readonly<Record<number, string>> = {
  100: 'Continue',
  101: 'Switching Protocols',
  103: 'Early Hints',
  200: 'OK',
  201: 'Created',
  202: 'Accepted',
  203: 'Non-Authoritative Information',
  204: 'No Content',
  205: 'Reset Content',
  206: 'Partial Content',
  300: 'Multiple Choices',
  301: 'Moved Permanently',
  302: 'Found',
  303: 'See Other',
  304: 'Not Modified',
  307: 'Temporary Redirect',
  308: 'Permanent Redirect',
  400: 'Bad Request',
  401: 'Unauthorized',
  402: 'Payment Required',
  403: 'Forbidden',
  404: 'Not Found',
  405: 'Method Not Allowed',
  406: 'Not Acceptable',
  407: 'Proxy Authentication Required',
  408: 'Request Timeout',
  409: 'Conflict',
  410: 'Gone',
  411: 'Length Required',
  412: 'Precondition Failed',
  413: 'Content Too Large',
  414: 'URI Too Long',
  415: 'Unsupported Media Type',
  416: 'Range Not Satisfiable',
  417: 'Expectation Failed',
  421: 'Misdirected Request',
  422: 'Unprocessable Content',
  423: 'Locked',
  424: 'Failed Dependency',
  425: 'Too Early',
  426: 'Upgrade Required',
  428: 'Precondition Required',
  429: 'Too Many Requests',
  431: 'Request Header Fields Too Large',
  451: 'Unavailable For Legal Reasons',
  500: 'Internal Server Error',
  501: 'Not Implemented',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
  504: 'Gateway Timeout',
  505: 'HTTP Version Not Supported',
  507: 'Insufficient Storage',
  508: 'Loop Detected',
  511: 'Network Authentication Required',
}

/** `503 Service Unavailable`; only the number if it has no name. */
export function statusText(status: number): string {
  const reason = REASONS[status]
  return reason === undefined ? String(status) : `${status} ${reason}`
}

/** Values of a field in a raw head, in order. @param name in lower case; `*` stands for all fields, with their names. */
export function headerValues(head: string, name: string): string[] {
  const values: string[] = []
  let end = head.indexOf('\n')
  while (end >= 0) {
    const at = end + 1
    end = head.indexOf('\n', at)
    const colon = at + name.length
    const isWanted = head[colon] === ':' && head.slice(at, colon).toLowerCase() === name
    if (isWanted || name === '*') values.push(head.slice(isWanted ? colon + 1 : at, end < 0 ? head.length : end).trim())
  }
  return name === '*' ? values.filter((value) => value !== '') : values
}

/** Limit of 1xx responses before the final one. */
export const MAX_INTERIM = 100
