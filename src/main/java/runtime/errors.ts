/** The exceptions that scripts can name, each with its superclass. */
export const EXCEPTIONS: Record<string, string> = {
  'java.lang.Throwable': 'Object',
  'java.lang.Error': 'Throwable',
  'java.lang.AssertionError': 'Error',
  'java.lang.Exception': 'Throwable',
  'java.lang.InterruptedException': 'Exception',
  'java.lang.RuntimeException': 'Exception',
  'java.lang.ArithmeticException': 'RuntimeException',
  'java.lang.ClassCastException': 'RuntimeException',
  'java.lang.IllegalArgumentException': 'RuntimeException',
  'java.lang.IllegalStateException': 'RuntimeException',
  'java.lang.IndexOutOfBoundsException': 'RuntimeException',
  'java.lang.ArrayIndexOutOfBoundsException': 'IndexOutOfBoundsException',
  'java.lang.StringIndexOutOfBoundsException': 'IndexOutOfBoundsException',
  'java.lang.NullPointerException': 'RuntimeException',
  'java.lang.NumberFormatException': 'IllegalArgumentException',
  'java.lang.UnsupportedOperationException': 'RuntimeException',
  'java.io.IOException': 'Exception',
  'java.io.UnsupportedEncodingException': 'IOException',
  'java.security.InvalidKeyException': 'Exception',
  'java.security.NoSuchAlgorithmException': 'Exception',
  'java.text.ParseException': 'Exception',
  'java.time.DateTimeException': 'RuntimeException',
  'java.time.format.DateTimeParseException': 'DateTimeException',
  'java.util.NoSuchElementException': 'RuntimeException',
  'groovy.json.JsonException': 'RuntimeException',
  'groovy.lang.MissingPropertyException': 'RuntimeException',
}

/** Most other messages depend on the versions of Java and Groovy. */
const AS_IN_JAVA = /^(?:For input string: |Unparseable date: |Cannot parse null string|empty String|Division by zero)/

/** An exception that Java throws too. Scripts can catch it. */
export class JavaError extends Error {
  readonly javaClass: string
  readonly javaMessage: string | null
  /** Java has the very same message. Others may only be shown. */
  readonly isExact: boolean

  constructor(javaClass: string, message: string | null = null, isExact = AS_IN_JAVA.test(message ?? '')) {
    super(message ?? '')
    this.name = javaClass
    this.javaClass = javaClass
    this.javaMessage = message
    this.isExact = isExact
  }
}

/** Something whose result in Java we cannot give exactly. Scripts cannot catch it, so it fails the step. */
export class Unsupported extends Error {
  constructor(what: string) {
    super(what)
    this.name = 'Unsupported'
  }
}

export function raise(javaClass: string, message: string | null = null): never {
  throw new JavaError(javaClass, message)
}

export function unsupported(what: string): never {
  throw new Unsupported(what)
}
