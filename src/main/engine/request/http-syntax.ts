/** Characters allowed in a method or a header name (RFC 9110 §5.6.2). */
export const TOKEN = /^[!#$%&'*+\-.^_`|~0-9A-Za-z]+$/

/** Control characters (RFC 9110 §5.5). CR or LF in a value would allow a second request to be smuggled in. */
export const FORBIDDEN_IN_VALUE = /[\0-\x08\x0a-\x1f\x7f]/

/** Methods that normally have a body; without one they need `Content-Length: 0` (RFC 9110 §8.6). */
export const BODY_EXPECTED = new Set(['POST', 'PUT', 'PATCH'])
