// The types of code in the steps of a Stampede task: `pm` and the other globals. It needs no other package.
// `@manual` marks a row in the manual's page "Code in steps", and may name the page that has the rules.

// For `console`, `crypto`, `URL` and the timers. Code has no `fetch` and no page.
/// <reference lib="dom" />
/// <reference lib="es2022" />

/** Postman's API for scripts, with additions for load tests. Each virtual user has its own. */
declare const pm: Stampede.Pm
/** Gives a library, or one of `code.modules` by its path. */
declare var require: NodeJS.Require
/** Node's class for bytes. */
declare var Buffer: BufferConstructor
/** Hashes and ciphers. Messages and keys may be bytes too. */
declare const CryptoJS: Stampede.CryptoJs
/** lodash 3, as in Postman. `require('lodash')` gives version 4. */
declare const _: any
/** Validates with JSON Schema draft 4. */
declare const tv4: any
/** Parses XML. Attributes are in `$`. */
declare function xml2Json(text: string): any

// Postman's older `request`, `data`, `environment`, `globals` and `iteration` exist too. They are not declared, because
// your code could then not use these names for its own variables.

/** @deprecated Use `pm.test`. */
declare const tests: Record<string, unknown>
/** @deprecated Use `pm.response.text()`. */
declare const responseBody: string
/** @deprecated Use `pm.response.code`. */
declare const responseCode: { code: number; name: string; detail: string }
/** @deprecated Use `pm.response.responseTime`. */
declare const responseTime: number
/** @deprecated Use `pm.response.headers`. */
declare const responseHeaders: Record<string, string>
/** @deprecated Use `pm.cookies`. */
declare const responseCookies: Stampede.Cookies
/** @deprecated Use `pm`. */
declare const postman: any
/** @deprecated For imported scripts of Insomnia. Use `pm`. */
declare const insomnia: any

declare namespace Stampede {
  interface Pm {
    /** The first scope. Its `get` also searches all others. */
    readonly variables: Scope
    /** The columns of the iteration's rows, and drawn values. */
    readonly iterationData: Scope
    /** `env`, what steps extract, and what the flow and the setup have set. */
    readonly environment: Scope
    /** Starts with `vars`. */
    readonly collectionVariables: Scope
    /** The last scope. Like all others, it belongs to one user; `pm.shared` is for all. */
    readonly globals: Scope
    /**
     * JSON values for all users and scenarios of a run.
     * @manual code.md#values-for-all-users
     */
    readonly shared: Shared
    /**
     * To read and to change.
     * @manual code.md#the-request-and-its-body
     */
    readonly request: Request
    /**
     * Undefined before the request.
     * @manual
     */
    readonly response: Response
    /**
     * A named check. It fails if the function throws or returns `false`. The function may be async, or take a callback
     * and must then call it.
     * @manual code.md#results
     */
    readonly test: Test
    /**
     * Begins an assertion of Chai.
     * @manual
     */
    readonly expect: Expect
    /**
     * Sends a further request, with the user's cookies and the task's connection settings, and follows redirects. It
     * takes the same values and bodies as `pm.request`. Without a callback, it returns a promise. It does not fill in
     * `{{…}}`: use `pm.variables.replaceIn`.
     * @manual
     */
    sendRequest(request: Address | RequestToSend | Request, callback: Callback<Response>): Pm
    sendRequest(request: Address | RequestToSend | Request): Promise<Response>
    /** Decides which step comes next. */
    readonly execution: Execution
    /**
     * The user's cookies for the URL of the step.
     * @manual
     */
    readonly cookies: Cookies
    /**
     * Records values of custom metrics.
     * @manual metrics.md
     */
    readonly metrics: Metrics
    /**
     * The queues of the flow. Write the name of a queue in quotes. Not in the setup or the teardown.
     * @manual flow.md#pass-values-between-users
     */
    readonly queues: Queues
    /**
     * Where the user is.
     * @manual
     */
    readonly info: Info
    /**
     * In the teardown of a run: its result as JSON, with `verdict`. Undefined in *Try once*, and if the run never began.
     * @manual results.md#reports
     */
    readonly summary: any
    /** @deprecated Does nothing, as in newman. */
    readonly visualizer: { set(template: string, data?: unknown): void; clear(): void }
  }

  /** What a header, a parameter or a field can hold. An object needs a text of its own, as a hash of CryptoJS has. */
  type Value = string | number | boolean | bigint | object
  type Binary = ArrayBuffer | ArrayBufferView
  type Address = string | Url | URL
  type Callback<T> = (error: Error | null, result: T) => void

  /** Variables of one user. What code sets is `{{NAME}}` in requests, checks, conditions and pauses. */
  interface Scope {
    get(name: string): any
    /** @param type one of Postman's types, to which the value is converted. */
    set(name: string, value: unknown, type?: string): void
    has(name: string): boolean
    /** Unlike `has` of `pm.variables`, it searches no other scope. */
    hasOwn(name: string): boolean
    unset(name: string): void
    clear(): void
    /** Fills in `{{NAME}}` and Postman's dynamic variables, such as `{{$guid}}`. */
    replaceIn<T>(text: T): T
    toObject(): Record<string, any>
    /** The variables as a list of Postman. */
    readonly values: any
  }

  interface Shared {
    /** Gives a copy. */
    get(name: string): any
    set(name: string, value: unknown): void
    /**
     * Replaces a value, and returns the new one. It loses no change of another user, and may call `change` again for that.
     * @manual
     */
    update<T>(name: string, change: (present: any) => T): T
    has(name: string): boolean
    unset(name: string): void
    keys(): string[]
  }

  interface Field {
    key: string
    value: any
    disabled?: boolean
  }

  interface Part extends Field {
    fileName?: string
    contentType?: string
  }

  interface List<T = Field> {
    /** The value of the last member with this name. */
    get(name: string): any
    /** The last member with this name. */
    one(name: string): T | undefined
    has(name: string, value?: unknown): boolean
    all(): T[]
    count(): number
    idx(index: number): T | undefined
    each(visit: (member: T) => void): void
    map<R>(convert: (member: T) => R): R[]
    filter(matches: (member: T) => unknown): T[]
    find(matches: (member: T) => unknown): T | undefined
    toObject(): Record<string, any>
    toString(): string
  }

  interface Fields<T = Field> extends List<T> {
    /** Adds a member, also if there is one with that name. */
    add(field: T | string): void
    /** Replaces the member with that name, or adds it. */
    upsert(field: T): void
    remove(name: string | ((member: T) => unknown)): void
    clear(): void
  }

  interface Request {
    method: string
    get url(): Url
    set url(url: Address)
    /** Without what is added after the scripts, such as `Host`, `Content-Length` and cookies. */
    headers: Fields
    /** A POST, PUT or PATCH always has one. With other methods it is undefined unless the step has one. */
    get body(): Body
    set body(body: NewBody | Body | undefined)
    /** Postman's definition of an authentication, which is applied after the scripts. */
    auth?: any
    addHeader(header: Field): void
    upsertHeader(header: Field): void
    removeHeader(name: string): void
    getHeaders(): Record<string, any>
    addQueryParams(fields: string | Field | Field[]): void
    removeQueryParams(names: string | string[]): void
    /** Replaces the parts that it is given. */
    update(parts: Partial<RequestToSend>): void
  }

  interface RequestToSend {
    url: Address
    method?: string
    header?: Record<string, Value> | Field[] | Fields | string
    headers?: Record<string, Value> | Field[] | Fields
    body?: NewBody | Body
    auth?: object
  }

  interface Url {
    protocol: string
    /** The parts between the dots. */
    host: string[]
    port: string | undefined
    /** The parts between the slashes. */
    path: string[]
    /** Not decoded. `%` and `+` in a value that you add stay as they are: use `encodeURIComponent`. */
    query: Fields
    /** Escaped as it is sent, like the results of `getPath` and `getQueryString`. */
    toString(): string
    getHost(): string
    /** The host with its port. */
    getRemote(): string
    getPath(): string
    getPathWithQuery(): string
    getQueryString(): string
    addQueryParams(fields: string | Field | Field[]): void
    removeQueryParams(names: string | string[]): void
    update(url: Address): void
  }

  type NewBody =
    | string
    | Binary
    | { mode: string; raw?: unknown; urlencoded?: Field[]; formdata?: Part[]; graphql?: object; options?: object }

  interface Body {
    /** `raw`, `urlencoded`, `formdata`, `graphql` or `file`. */
    mode: string | undefined
    /**
     * A `Buffer` with a copy of the bytes that are sent. It throws for a file above 4 MiB.
     * @manual
     */
    bytes(): Bytes
    /**
     * These bytes as a text, also for a form and for parts. It throws unless they are UTF-8.
     * @manual
     */
    toString(): string
    /**
     * The same text, until you assign a text, bytes, or a list or plain object for JSON. A text is sent in the charset
     * of `Content-Type`.
     * @manual
     */
    raw: any
    /**
     * The decoded fields of a `form`.
     * @manual
     */
    urlencoded: Fields
    /**
     * The parts of `multipart`, each `{ key, value, fileName, contentType }`. The value of a file is a `Buffer`.
     * @manual
     */
    formdata: Fields<Part>
    /**
     * Replaces the body by a text, by bytes, or by `{ mode: 'raw', raw }`, with the mode `raw`, `urlencoded`, `formdata`
     * or `graphql`.
     * @manual
     */
    update(body: NewBody): void
    isEmpty(): boolean
  }

  interface Response {
    /** The HTTP status, such as 200. */
    readonly code: number
    /** Its text, such as `OK`. For gRPC, the name of `statusCode`. */
    readonly status: string
    /** The status of a gRPC call. */
    readonly statusCode: number | undefined
    readonly headers: List
    /** Those that this response sets. */
    readonly cookies: List<Cookie>
    /** Throws for a body above 8 MiB. */
    text(): string
    /**
     * A whole number beyond 2⁵³ is a `BigInt`, which keeps its digits. Like `text()` and `stream`, it
     * throws for a body above 8 MiB.
     * @manual
     */
    json(reviver?: (key: string, value: any) => unknown): any
    /** The bytes of the body. */
    readonly stream: Bytes
    /** In ms. */
    readonly responseTime: number
    /**
     * The figures of a language model's streamed answer, named like their checks. Times are in ms; what it did not
     * tell is `null`.
     * @manual
     */
    readonly answer:
      | Record<
          'firstText' | 'tokenGap' | 'textGap' | 'tokensPerSecond' | 'tokens' | 'promptTokens' | 'cachedTokens',
          number | null
        >
      | undefined
    /** Of the body, in bytes. */
    readonly responseSize: number
    reason(): string
    size(): { body: number; header: number; total: number }
    /** Begins an assertion of Postman, such as `to.have.status(201)`. */
    readonly to: ResponseAssertion
  }

  interface Test {
    (name: string, check: (done: (error?: unknown) => void) => unknown): Pm
    /** Does nothing. */
    skip(name?: string, check?: unknown): Pm
  }

  interface Expect {
    (value: unknown, message?: string): Assertion
    fail(message?: string): never
  }

  interface Execution {
    /**
     * Ends a script before the request. The step is not sent, and has no pause.
     * @manual
     */
    skipRequest(): never
    /**
     * Chooses the next step; `null` ends the iteration. A name works only among repeated steps without a `flow`, at most
     * 10,000 times per iteration.
     * @manual
     */
    setNextRequest(name: string | null): void
    /** The names of the task, of the groups and of the step. */
    readonly location: string[] & { current: string }
  }

  interface Cookie {
    name: string
    value: string
    path?: string
    domain?: string
    /** A date, its text, or milliseconds since 1970. */
    expires?: Date | string | number
    /** In seconds. */
    maxAge?: number
    secure?: boolean
  }

  interface Cookies extends List<Cookie> {
    /**
     * All cookies of the user. `set(url, …)` takes a name and a value, a text as in `Set-Cookie`, or
     * `{ name, value, path, domain, expires, maxAge, secure }`, with `expires` as a date or in ms. `clear(url)` removes all cookies of that host, and
     * `clear()` all.
     * @manual
     */
    jar(): CookieJar
  }

  interface CookieJar {
    get(url: Address, name: string, callback: Callback<string | undefined>): void
    getAll(url: Address, callback: Callback<List<Cookie>>): void
    set(url: Address, name: string, value: Value, callback?: Callback<Cookie>): void
    set(url: Address, cookie: string | Cookie, callback?: Callback<Cookie>): void
    unset(url: Address, name: string, callback?: Callback<void>): void
    clear(url?: Address, callback?: Callback<void>): void
  }

  interface Metrics {
    time(name: string, ms: number): void
    trend(name: string, value: number): void
    /** @param value 1 if it is left out. */
    counter(name: string, value?: number): void
    rate(name: string, isTrue: boolean | number): void
    gauge(name: string, value: number): void
  }

  interface Queues {
    /** Lists, objects and numbers keep their type. */
    put(queue: string, value: unknown): void
    /**
     * A promise of the next value, with its type, or of `undefined` if none comes within `wait`, such as `'10s'`.
     * @manual
     */
    take(queue: string, wait?: string | number): Promise<any>
  }

  interface Info {
    /** The name of the step. */
    readonly requestName: string | undefined
    readonly requestId: string | undefined
    readonly eventName: 'prerequest' | 'test'
    /**
     * Of this user, from 0.
     * @manual
     */
    readonly iteration: number
    readonly iterationCount: number
    /**
     * From 1, in its scenario. At a rate without a pool, the number of the iteration.
     * @manual
     */
    readonly userNumber: number
  }

  /** The words between assertions. */
  interface Chain {
    readonly to: this
    readonly be: this
    readonly been: this
    readonly is: this
    readonly and: this
    readonly has: this
    readonly have: this
    readonly with: this
    readonly that: this
    readonly which: this
    readonly at: this
    readonly of: this
    readonly same: this
    readonly but: this
    readonly does: this
    readonly still: this
    readonly also: this
    readonly not: this
  }

  /** The assertions of Postman for a response. */
  interface ResponseAssertion extends Chain {
    /** Takes the code or its text. */
    status(code: number | string): this
    statusCode(code: number): this
    /** @param digit 2 for 2xx. */
    statusCodeClass(digit: number): this
    statusReason(text: string): this
    header(name: string, value?: string): this
    body(content?: string | RegExp | object): this
    jsonBody(path?: string | object, value?: unknown): this
    jsonSchema(schema: object, options?: object): this
    responseTime(ms?: number): Assertion
    responseSize(bytes?: number): Assertion
    readonly ok: this
    readonly info: this
    readonly success: this
    readonly redirection: this
    readonly clientError: this
    readonly serverError: this
    readonly error: this
    readonly accepted: this
    readonly withoutContent: this
    readonly badRequest: this
    readonly unauthorized: this
    readonly unauthorised: this
    readonly forbidden: this
    readonly notFound: this
    readonly notAcceptable: this
    readonly rateLimited: this
    readonly withBody: this
    readonly json: this
  }

  /** The assertions of Chai. */
  interface Assertion extends ResponseAssertion {
    readonly deep: this
    readonly nested: this
    readonly own: this
    readonly ordered: this
    readonly any: this
    readonly all: this
    readonly itself: this
    readonly true: this
    readonly false: this
    readonly null: this
    readonly undefined: this
    readonly NaN: this
    readonly exist: this
    readonly exists: this
    readonly empty: this
    readonly finite: this
    readonly extensible: this
    readonly sealed: this
    readonly frozen: this
    equal(value: unknown, message?: string): this
    equals(value: unknown, message?: string): this
    eq(value: unknown, message?: string): this
    eql(value: unknown, message?: string): this
    eqls(value: unknown, message?: string): this
    containSubset(value: unknown, message?: string): this
    above(limit: number | Date, message?: string): this
    gt(limit: number | Date, message?: string): this
    greaterThan(limit: number | Date, message?: string): this
    least(limit: number | Date, message?: string): this
    gte(limit: number | Date, message?: string): this
    greaterThanOrEqual(limit: number | Date, message?: string): this
    below(limit: number | Date, message?: string): this
    lt(limit: number | Date, message?: string): this
    lessThan(limit: number | Date, message?: string): this
    most(limit: number | Date, message?: string): this
    lte(limit: number | Date, message?: string): this
    lessThanOrEqual(limit: number | Date, message?: string): this
    readonly a: this & ((type: string, message?: string) => this)
    readonly an: this & ((type: string, message?: string) => this)
    readonly include: this & ((value: unknown, message?: string) => this)
    readonly includes: this & ((value: unknown, message?: string) => this)
    readonly contain: this & ((value: unknown, message?: string) => this)
    readonly contains: this & ((value: unknown, message?: string) => this)
    readonly length: this & ((count: number, message?: string) => this)
    readonly lengthOf: this & ((count: number, message?: string) => this)
    property(name: string | number, value?: unknown, message?: string): this
    ownProperty(name: string | number, value?: unknown, message?: string): this
    haveOwnProperty(name: string | number, value?: unknown, message?: string): this
    match(pattern: RegExp, message?: string): this
    matches(pattern: RegExp, message?: string): this
    members(values: readonly unknown[], message?: string): this
    oneOf(values: readonly unknown[], message?: string): this
    key(...names: (string | object)[]): this
    keys(...names: (string | object)[]): this
    closeTo(value: number, delta: number, message?: string): this
    approximately(value: number, delta: number, message?: string): this
    instanceof(type: Function, message?: string): this
    instanceOf(type: Function, message?: string): this
    satisfy(matches: (value: any) => unknown, message?: string): this
    satisfies(matches: (value: any) => unknown, message?: string): this
    throw(error?: unknown, text?: string | RegExp): this
    throws(error?: unknown, text?: string | RegExp): this
    within(least: number | Date, most: number | Date, message?: string): this
    string(part: string, message?: string): this
  }

  type Numeric = `${'Int' | 'UInt'}${'8' | `${'16' | '32'}${'BE' | 'LE'}`}` | `${'Float' | 'Double'}${'BE' | 'LE'}`
  type Big = `Big${'Int' | 'UInt'}64${'BE' | 'LE'}`
  type NumberMethods = Record<`read${Numeric}`, (offset?: number) => number> &
    Record<`read${Big}`, (offset?: number) => bigint> &
    Record<`write${Numeric}`, (value: number, offset?: number) => number> &
    Record<`write${Big}`, (value: bigint, offset?: number) => number>

  /** A `Buffer` of Node. */
  interface Bytes extends Uint8Array<ArrayBuffer>, NumberMethods {
    /** @param encoding such as `utf8`, `hex`, `base64`, `base64url` or `latin1`. */
    toString(encoding?: string, start?: number, end?: number): string
    equals(other: Uint8Array): boolean
    subarray(start?: number, end?: number): Bytes
    slice(start?: number, end?: number): Bytes
    write(text: string, offset?: number): number
    copy(target: Uint8Array, at?: number, start?: number, end?: number): number
    compare(other: Uint8Array): number
  }

  interface Buffers {
    from(value: any, encoding?: any): Bytes
    concat(buffers: readonly Uint8Array[]): Bytes
    alloc(size: number): Bytes
    byteLength(text: string, encoding?: any): number
    isBuffer(value: unknown): boolean
  }

  /** Bytes in CryptoJS. Their text is hexadecimal, unless you name an encoder. */
  interface WordArray {
    words: number[]
    sigBytes: number
    toString(encoder?: Encoder): string
    concat(other: WordArray): WordArray
    clone(): WordArray
  }

  type Message = string | WordArray | Binary

  interface Encoder {
    parse(text: string): WordArray
    stringify(words: WordArray): string
  }

  interface Cipher {
    /** @param options such as `{ iv, mode, padding }`. */
    encrypt(text: Message, key: Message, options?: object): any
    decrypt(cipher: string | object, key: Message, options?: object): WordArray
  }

  interface CryptoJs {
    MD5(text: Message): WordArray
    HmacMD5(text: Message, key: Message): WordArray
    SHA1(text: Message): WordArray
    HmacSHA1(text: Message, key: Message): WordArray
    SHA224(text: Message): WordArray
    HmacSHA224(text: Message, key: Message): WordArray
    SHA256(text: Message): WordArray
    HmacSHA256(text: Message, key: Message): WordArray
    SHA384(text: Message): WordArray
    HmacSHA384(text: Message, key: Message): WordArray
    SHA512(text: Message): WordArray
    HmacSHA512(text: Message, key: Message): WordArray
    SHA3(text: Message, options?: object): WordArray
    HmacSHA3(text: Message, key: Message): WordArray
    RIPEMD160(text: Message): WordArray
    HmacRIPEMD160(text: Message, key: Message): WordArray
    readonly AES: Cipher
    readonly DES: Cipher
    readonly TripleDES: Cipher
    readonly RC4: Cipher
    readonly RC4Drop: Cipher
    readonly Rabbit: Cipher
    readonly RabbitLegacy: Cipher
    readonly Blowfish: Cipher
    /** Has Postman's defaults: SHA-1 and one iteration. */
    PBKDF2(password: Message, salt: Message, options?: object): WordArray
    EvpKDF(password: Message, salt: Message, options?: object): WordArray
    readonly enc: Record<'Hex' | 'Base64' | 'Base64url' | 'Utf8' | 'Latin1' | 'Utf16' | 'Utf16BE' | 'Utf16LE', Encoder>
    readonly mode: Record<'CBC' | 'CFB' | 'CTR' | 'CTRGladman' | 'OFB' | 'ECB', object>
    readonly pad: Record<'Pkcs7' | 'AnsiX923' | 'Iso10126' | 'Iso97971' | 'ZeroPadding' | 'NoPadding', object>
    readonly lib: any
    readonly algo: any
    readonly format: any
    readonly kdf: any
    readonly x64: any
  }

  /** The standard globals that code has and often needs. TypeScript declares them. */
  interface StandardGlobals {
    console: Pick<Console, 'log' | 'info' | 'warn' | 'error' | 'debug'>
    crypto: Crypto
    atob(text: string): string
    btoa(text: string): string
    setTimeout(run: () => void, ms: number): number
    setInterval(run: () => void, ms: number): number
    clearTimeout(id: number): void
    clearInterval(id: number): void
    JSON: JSON
    Math: unknown
    Date: unknown
    Promise: unknown
    URL: unknown
    URLSearchParams: unknown
    TextEncoder: unknown
    TextDecoder: unknown
  }

  interface Require {
    (name: string): any
  }
}

// These two merge with the declarations of `@types/node`, if a project has them.
interface BufferConstructor extends Stampede.Buffers {}
declare namespace NodeJS {
  interface Require extends Stampede.Require {}
}

// What `require` gives. A pattern applies only if the project has no types for that library.
declare module '*ajv'
declare module '*assert'
declare module '*atob'
declare module '*btoa'
declare module '*buffer'
declare module '*chai'
declare module '*crypto'
declare module '*crypto-js'
declare module '*events'
declare module '*lodash'
declare module '*moment'
declare module '*path'
declare module '*postman-collection'
declare module '*querystring'
declare module '*string_decoder'
declare module '*tv4'
declare module '*url'
declare module '*util'
declare module '*uuid'
declare module '*xml2js'
declare module '*zlib'
