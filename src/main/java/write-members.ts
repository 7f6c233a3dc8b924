import type { JavaClass, Method } from './class-names.ts'
import { checkArguments, checkIndex, checkProperty, tryMethod, tryStatic } from './foreseen.ts'
import { isJMeterType, jmeterMethod, OF_JVM } from './jmeter-names.ts'
import { infix, listed, operand, stringJs, withoutNull, type Js } from './js-text.ts'
import { DIRECT_TYPES, methodInfo } from './runtime/known.ts'
import { refuseAt, type Expression, type NodeOf } from './syntax.ts'
import { dialectName, helper, operation, typeOfDeclared, type Writer } from './writer.ts'

type Call = NodeOf<'call'>
type Member = Pick<Call, 'line' | 'name'>

/** Methods of strings that JavaScript has too, if their arguments are strings. By name and number of arguments. */
const STRING_METHODS: Record<string, string> = {
  'contains 1': 'includes',
  'startsWith 1': 'startsWith',
  'endsWith 1': 'endsWith',
  'indexOf 1': 'indexOf',
  'toUpperCase 0': 'toUpperCase',
  'toLowerCase 0': 'toLowerCase',
}

/** The names of `a.b.C`, unless it begins with a variable. */
function pathOf(writer: Writer, node: Expression): string | undefined {
  if (node.kind === 'name') {
    const { scopes, globals, classes } = writer
    const isVariable = scopes.find(node.name) ?? (scopes.timesAssigned(node.name) > 0 || globals.has(node.name))
    return isVariable || classes.staticImport(node.name)?.[0].fields.has(node.name) ? undefined : node.name
  }
  if (node.kind !== 'property') return undefined
  const start = pathOf(writer, node.target)
  return start && `${start}.${node.name}`
}

function classAt(writer: Writer, node: Expression): JavaClass | undefined {
  const path = pathOf(writer, node)
  if (path === undefined) return undefined
  const found = writer.classes.find(path)
  return found ?? (/^(?:[a-z]\w*\.)*[A-Z]\w*$/.test(path) ? refuseAt(node, writer.classes.fullName(path)) : undefined)
}

export function writeNew(writer: Writer, node: NodeOf<'new'>): Js {
  const found = writer.classes.find(node.type) ?? refuseAt(node, writer.classes.fullName(node.type))
  const fits = found.statics?.get('new')?.takes(node.args.length) ?? found.constructible
  if (!fits || !found.name) return refuseAt(node, `new ${found.type}()`)
  const args = node.args.map((arg) => writer.value(arg))
  const constructor = found.statics?.get('new')
  if (constructor) checkArguments(node, `new ${found.type}`, constructor, args)
  tryStatic(node, found.type, 'new', args)
  // JavaScript's `new` cannot give a primitive value.
  if (/^(?:String|Integer|Long|Boolean)$/.test(found.type)) return helper(writer, found.name, args, found.type)
  return { code: `new ${helper(writer, found.name, args).code}`, type: found.type }
}

export function writeCall(writer: Writer, node: Call): Js {
  const args = (): Js[] =>
    node.args.map((arg) => (arg.kind === 'closure' ? writer.closure(arg, node.name) : writer.value(arg)))
  if (!node.target) return functionCall(writer, node, args())
  if (isThreadName(writer, node)) return helper(writer, 'ctx.getThread().getThreadName', [], 'String')
  const owner = classAt(writer, node.target)
  if (owner) return staticCall(writer, node, owner, args())
  const target = writer.receiver(node.target)
  return throughDot(writer, node, target, (value) => methodCall(writer, node, value, args()))
}

function isThreadName(writer: Writer, { name, target }: Call): boolean {
  const owner = name === 'getName' && target?.kind === 'call' && target.name === 'currentThread' && target.target
  return !!owner && classAt(writer, owner)?.type === 'Thread'
}

/** `?.` and `*.` apply a function to the value, or to its items. */
function throughDot(writer: Writer, { dot }: Pick<Call, 'dot'>, target: Js, member: (target: Js) => Js): Js {
  if (dot === '.') return member(target)
  const item = { code: writer.names.like('item'), type: dot === '?.' ? withoutNull(target.type) : undefined }
  const result = writer.scopes.branch(() => member(item))
  const type = dot === '?.' && withoutNull(result.type) === 'String' ? 'String?' : undefined
  if (dot === '?.') writer.needs.passedOn(result.type)
  return helper(
    writer,
    dot === '?.' ? 'ifNotNull' : 'spread',
    [target, { code: `(${item.code}) => ${result.code}` }],
    type,
  )
}

function functionCall(writer: Writer, node: Call, args: Js[]): Js {
  const { name } = node
  const { language, scopes } = writer
  const own = writer.methods.get(name)
  if (own) {
    const { parameters, type, line } = own.node
    const fits = args.length <= parameters.length && parameters.slice(args.length).every(({ value }) => value)
    // BeanShell knows a method only from its declaration on.
    if (!fits || (language === 'beanshell' && writer.routine.canWait && node.line < line)) refuseAt(node, `${name}()`)
    const result = type === null ? undefined : typeOfDeclared(writer.classes.type(own.node, type))
    return { code: `${own.code}(${listed(args)})`, type: result }
  }
  if (language === 'groovy' && (scopes.find(name) || scopes.timesAssigned(name) > 0)) {
    return methodCall(writer, { ...node, name: 'call' }, writer.value({ ...node, kind: 'name' }), args)
  }
  const imported = writer.classes.staticImport(name)
  if (imported) return staticCall(writer, { ...node, name: imported[1] }, imported[0], args)
  switch (`${language} ${name} ${args.length}`) {
    case 'groovy sleep 1':
      return sleepCall(writer, node, args)
    case 'groovy print 1':
      return helper(writer, 'OUT.print', args)
    case 'groovy println 0':
    case 'groovy println 1':
    case 'beanshell print 1':
      return helper(writer, 'OUT.println', args)
    case 'jexl empty 1':
      return operation(writer, name, args, 'boolean')
    case 'jexl size 1':
      return operation(writer, name, args, 'int')
    default:
      return refuseAt(node, `${name}()`)
  }
}

function sleepCall(writer: Writer, at: Member, args: Js[]): Js {
  if (!writer.routine.canWait) refuseAt(at, '{ sleep() }')
  writer.needs.waits = true
  return { code: `await ${helper(writer, 'sleep', args).code}`, operator: '!' }
}

function fitting(writer: Writer, method: Method | undefined, args: Js[]): Method | undefined {
  return method?.takes(args.length) && (writer.language === 'groovy' || !method.groovyOnly) ? method : undefined
}

function resultOf({ result }: Method): string | undefined {
  return result === 'void' || result === 'Object' ? undefined : result
}

function staticCall(writer: Writer, at: Member, owner: JavaClass, args: Js[]): Js {
  if (owner.type === 'Thread' && at.name === 'sleep' && args.length === 1) return sleepCall(writer, at, args)
  const method = fitting(writer, owner.statics?.get(at.name) ?? jmeterMethod(owner.type, at.name), args)
  if (!method || !owner.name) return refuseAt(at, `${owner.type}.${at.name}()`)
  checkArguments(at, `${owner.type}.${at.name}`, method, args)
  tryStatic(at, owner.type, at.name, args)
  if (owner.type === 'System' && at.name === 'getProperty' && OF_JVM.test(args[0]!.text ?? ''))
    refuseAt(at, `System.getProperty('${args[0]!.text}')`)
  writer.needs.called(owner.type, at.name, args[0])
  return helper(writer, `${owner.name}.${at.name}`, args, resultOf(method))
}

function methodCall(writer: Writer, at: Member, target: Js, args: Js[]): Js {
  const type = withoutNull(target.type)
  const name = type === 'Properties' && at.name === 'put' && args[1]?.origin === 'GString' ? 'putGString' : at.name
  if (name === 'call' && target.arity === args.length) return { code: `${operand(target, '.')}(${listed(args)})` }
  checkGString(writer, at, target, args)
  writer.needs.called(type, name, args[0])
  const ofJMeter = fitting(writer, jmeterMethod(type, name), args)
  const ofType = type === undefined || isJMeterType(type) ? ofJMeter : fitting(writer, methodInfo(type, name), args)
  const candidates = [ofType, type === undefined && fitting(writer, methodInfo(undefined, name), args)].filter(
    (one) => !!one,
  )
  const method = candidates.find((one) => one.accepts(args.map((arg) => arg.type))) ?? candidates[0]
  checkArguments(at, `${type ?? ''}.${name}`, method ?? refuseAt(at, `${type ?? ''}.${name}()`), args)
  tryMethod(at, type, name, args)
  const result = ofType && resultOf(ofType)
  const native = target.type === 'String' && nativeCall(name, target, args)
  if (native) return { ...native, type: result }
  const isDirect = isJMeterType(target.type) || DIRECT_TYPES.has(target.type ?? '')
  const receiver = isDirect ? target : helper(writer, dialectName(writer), [target])
  return { code: `${operand(receiver, '.')}.${name}(${listed(args)})`, type: result }
}

function nativeCall(name: string, target: Js, args: Js[]): Js | undefined {
  if (name === 'equals') return infix(target, '===', args[0]!)
  if (name === 'length') return { code: `${operand(target, '.')}.length` }
  if (name === 'toString') return { ...target, origin: undefined }
  const native = args.every(({ type }) => type === 'String') && STRING_METHODS[`${name} ${args.length}`]
  return native ? { code: `${operand(target, '.')}.${native}(${listed(args)})` } : undefined
}

/** Refuses the calls in which a GString would differ from the string that stands for it. */
function checkGString({ needs }: Writer, at: Member, target: Js, [first]: Js[]): void {
  const isCollection = /(?:List|Map|Set)\??$/.test(target.type ?? '')
  const compares = isCollection ? /^(?:contains\w*|indexOf|remove|get|put)$/ : /^(?:equals|containsKey)$/
  if (first?.origin === 'GString' && compares.test(at.name)) refuseAt(at, `.${at.name}(GString)`)
  if (first && at.name === 'add') needs.collected([first])
  const searches = isCollection && /^(?:contains|indexOf)$/.test(at.name)
  if (searches && needs.hasGStringInList) refuseAt(at, `[GString].${at.name}()`)
  if (target.origin === 'GString' && at.name === 'equals') refuseAt(at, 'GString.equals()')
}

function accessor(prefix: string, name: string): string {
  return prefix + name.charAt(0).toUpperCase() + name.slice(1)
}

export function staticField(writer: Writer, at: Member, owner: JavaClass): Js {
  const { name } = at
  const type = owner.type === 'System' && /^(?:out|err)$/.test(name) ? 'PrintStream' : owner.fields.get(name)
  if (type !== undefined && owner.name) return { code: writer.needs.use(`${owner.name}.${name}`), type }
  const getter = accessor('get', name)
  const hasGetter = writer.language === 'groovy' && (owner.statics?.has(getter) || jmeterMethod(owner.type, getter))
  return hasGetter ? staticCall(writer, { ...at, name: getter }, owner, []) : refuseAt(at, `${owner.type}.${name}`)
}

export function writeProperty(writer: Writer, node: NodeOf<'property'>): Js {
  if (/^(?:class|metaClass)$/.test(node.name)) refuseAt(node, `.${node.name}`)
  const path = pathOf(writer, node) ?? ''
  if (/^(?:[a-z]\w*\.)+[A-Z]\w*$/.test(path)) refuseAt(node, path)
  const owner = classAt(writer, node.target)
  if (owner) return staticField(writer, node, owner)
  return throughDot(writer, node, writer.receiver(node.target), (target) => propertyOf(writer, node, target))
}

function propertyOf(writer: Writer, node: NodeOf<'property'>, target: Js): Js {
  const { name } = node
  const type = withoutNull(target.type) ?? ''
  if (name === 'length' && target.type?.endsWith('[]')) return { code: `${operand(target, '.')}.length`, type: 'int' }
  const getters = [accessor('get', name), accessor('is', name)]
  if (isJMeterType(type) || type === 'String' || (DIRECT_TYPES.has(type) && !methodInfo(type, 'get'))) {
    const getter = getters.find((one) => (isJMeterType(type) ? jmeterMethod : methodInfo)(type, one)?.takes(0))
    if (getter) return methodCall(writer, { ...node, name: getter }, target, [])
    if (!jmeterMethod(type, 'get')) refuseAt(node, `${type}.${name}`)
    return methodCall(writer, { ...node, name: 'get' }, target, [stringJs(name)])
  }
  checkProperty(writer, node, target, getters)
  const continues = node.target.kind === 'property' && !target.type && /^(?:\w+\.)?property\(.*'\)$/.test(target.code)
  if (continues) return { code: `${target.code.slice(0, -1)}, ${stringJs(name).code})` }
  return operation(writer, 'property', [target, name], name === 'length' && type.endsWith('[]') ? 'int' : undefined)
}

export function writeIndex(writer: Writer, node: NodeOf<'index'>): Js {
  const [target, index] = [writer.receiver(node.target), writer.value(node.index)]
  checkIndex(writer, node, target, index)
  writer.needs.called(target.type, 'get', index)
  const isText = withoutNull(target.type) === 'String[]' && index.type === 'int'
  return operation(writer, 'getAt', [target, index], isText ? 'String?' : undefined)
}

export function assignMember(writer: Writer, node: NodeOf<'property' | 'index'>, value: Js): Js {
  const target = writer.receiver(node.target)
  const key = node.kind === 'index' ? writer.value(node.index) : stringJs(node.name)
  const type = withoutNull(target.type)
  if (node.kind === 'property') {
    const canSet = !isJMeterType(type) || jmeterMethod(type, accessor('set', node.name)) || jmeterMethod(type, 'put')
    if (node.dot !== '.' || !canSet) refuseAt(node, `${type ?? ''}${node.dot}${node.name} =`)
  }
  if (type === 'Properties' && value.origin === 'GString')
    return methodCall(writer, { ...node, name: 'put' }, target, [key, value])
  writer.needs.called(type, 'put', key)
  return operation(writer, node.kind === 'index' ? 'putAt' : 'setProperty', [target, key, value])
}
