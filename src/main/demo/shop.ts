import { createHmac, randomBytes } from 'node:crypto'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { ShopReply } from './shop-reply.ts'

export const SHOP_PATH = '/shop/'

const OAUTH_PATH = `${SHOP_PATH}oauth/`
const MAX_FORM_CHARS = 4096
const PRODUCTS = [
  { id: 1, name: 'tea', price: 4.5 },
  { id: 2, name: 'coffee', price: 7.25 },
]
/** Tokens are signed instead of stored, so that any number of logins needs no memory. */
const KEY = randomBytes(16)
const SIGNING_KEY = 'demo-signing-key'

/** The part of the demo target with a login and a form, for the guide and the examples. Rejects if the request breaks off. */
export async function shopReply(request: IncomingMessage): Promise<ShopReply> {
  const [path = '', query] = (request.url ?? '').split(/\?(.*)/)
  if (path.startsWith(OAUTH_PATH)) {
    const { oauthReply } = await import('./oauth.ts')
    const asked = `${request.method} ${path.slice(OAUTH_PATH.length)}`
    return withText(request, (text) =>
      oauthReply(asked, new URLSearchParams(text || query), request.headers.authorization),
    )
  }
  switch (`${request.method} ${path}`) {
    case 'GET /shop/products':
      return { status: 200, body: { products: PRODUCTS } }
    case 'POST /shop/login':
      return withForm(request, logIn)
    case 'GET /shop/orders':
      return ordersOf(request.headers.authorization ?? '')
    case 'POST /shop/orders':
      return withText(request, (text) => placeOrder(text, request.headers))
    case 'POST /shop/chat':
      return withText(request, chat)
    case 'GET /shop/contact':
      return contactForm()
    case 'POST /shop/contact':
      return withForm(request, (form) => contact(form, request.headers.cookie ?? ''))
    default:
      return refusal(
        404,
        'The shop has GET /shop/products, POST /shop/login, /shop/orders, /shop/contact, /shop/oauth/ and POST /shop/chat.',
      )
  }
}

function withForm(request: IncomingMessage, reply: (form: URLSearchParams) => ShopReply): Promise<ShopReply> {
  return withText(request, (text) => reply(new URLSearchParams(text)))
}

async function withText(request: IncomingMessage, reply: (text: string) => ShopReply): Promise<ShopReply> {
  let text = ''
  for await (const chunk of request.setEncoding('utf8')) if (text.length <= MAX_FORM_CHARS) text += chunk as string
  if (text.length > MAX_FORM_CHARS) return refusal(413, 'The form is too large.')
  return reply(text)
}

function logIn(form: URLSearchParams): ShopReply {
  const user = form.get('user') ?? ''
  if (user === '') return refusal(400, 'Send a form with the fields user and password.')
  if (form.get('password') !== `${user}-pass`) return refusal(401, 'The password is the user name followed by -pass.')
  return { status: 200, body: { token: tokenOf(user) } }
}

function ordersOf(authorization: string): ShopReply {
  const [, token, name = ''] = /^Bearer (([\w-]+)\..+)$/i.exec(authorization) ?? []
  const user = Buffer.from(name, 'base64url').toString()
  if (token !== tokenOf(user)) return refusal(401, 'Log in, and send the token in the Authorization header.')
  return { status: 200, body: { user, orders: [{ id: 1001, product: 1, quantity: 2 }] } }
}

function placeOrder(text: string, { authorization = '', 'x-signature': signature }: IncomingHttpHeaders): ShopReply {
  const own = ordersOf(authorization)
  if (own.status !== 200) return own
  if (signature !== createHmac('sha256', SIGNING_KEY).update(text).digest('hex'))
    return refusal(403, `Send the HMAC-SHA256 of the body in X-Signature, in hex. Its key is ${SIGNING_KEY}.`)
  const { product, quantity } = jsonFields(text)
  const price = PRODUCTS.find(({ id }) => id === product)?.price
  if (price === undefined || typeof quantity !== 'number') return refusal(400, 'Send JSON with product and quantity.')
  return { status: 201, body: { id: 1002, total: price * quantity } }
}

/** Stands for the webhook of a chat. */
function chat(text: string): ShopReply {
  const message = jsonFields(text)['text']
  return typeof message === 'string' ? { status: 200, body: { ok: true } } : refusal(400, 'Send JSON with a text.')
}

function jsonFields(text: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(text)) as Record<string, unknown>
  } catch {
    return {}
  }
}

function contactForm(): ShopReply {
  const session = randomBytes(8).toString('hex')
  const body = `<h1>Contact</h1>
<form method="post"><input type="hidden" name="csrf_token" value="${tokenOf(session)}">
<label>Message <input name="message"></label> <button>Send</button></form>`
  return { status: 200, body, cookie: `demo_session=${session}; Path=/shop; HttpOnly` }
}

function contact(form: URLSearchParams, cookies: string): ShopReply {
  const session = /\bdemo_session=(\w+)/.exec(cookies)?.[1]
  if (session !== undefined && form.get('csrf_token') === tokenOf(session))
    return { status: 200, body: '<h1>Thank you</h1>' }
  return refusal(403, 'Open the form first, and send its csrf_token and its cookie.')
}

function tokenOf(user: string): string {
  return `${Buffer.from(user).toString('base64url')}.${createHmac('sha256', KEY).update(user).digest('base64url')}`
}

function refusal(status: number, error: string): ShopReply {
  return { status, body: { error } }
}
