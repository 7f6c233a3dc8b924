/**
 * One grammar, in Peggy's notation, for the common part of Java (BeanShell), Groovy and JEXL. It builds the tree of
 * syntax.ts; parse.ts gives the options. U+FFFF stands for an insertion.
 */
export const GRAMMAR = String.raw`
{
  const { language, lineAt, insertedAt, written, comment, byPrecedence, refuseAt } = options
  const node = (kind, fields) => ({ kind, line: lineAt(offset()), ...fields })
  const statement = (kind, fields) => node(kind, { lastLine: lineAt(range().end), ...fields })
  const word = (value) => node('string', { quote: "'", parts: [value] })
  const call = (name, args) => node('call', { target: null, dot: '.', name, args })
  const string = (quote, pieces) => {
    const parts = []
    for (const piece of pieces) {
      if (typeof piece === 'string' && typeof parts.at(-1) === 'string') parts[parts.length - 1] += piece
      else parts.push(piece)
    }
    return node('string', { quote, parts })
  }
  const namedFirst = (args) => {
    const entries = args.filter(Array.isArray)
    return entries.length === 0 ? args : [node('map', { entries }), ...args.filter((arg) => !Array.isArray(arg))]
  }
  // Whether a line break ends a statement here. In Groovy it does, except directly within ( ) and [ ].
  const breaks = []
}

Script = @Statements _

Groovy = &{ return language === 'groovy' }
Bsh = &{ return language === 'beanshell' }
Jexl = &{ return language === 'jexl' }
Java = Groovy / Bsh

// Statements

Statements = &{ return breaks.push(language === 'groovy') } (_ ';')* @(_ @Statement (_ ';')*)* &{ breaks.pop(); return true }
Block = '{' body:Statements _ '}' { return statement('block', { body }) }
Body = Statement / ';' { return statement('block', { body: [] }) }
End = Space ';' / Bsh _ ';' / &(_ (!Bsh '}' / !.)) / !Bsh &(Space ('\n' / 'else' W))

Statement
  = Block
  / Modifier* name:$('class' / 'interface' / 'enum' / 'trait') W _ Name { refuseAt(offset(), name) }
  / name:$('@' Word / 'synchronized' &(_ '(') / 'try' _ '(') { refuseAt(offset(), name) }
  / 'if' _ test:Group _ yes:Body no:(_ (Groovy ';' _)? 'else' W _ @Body)? { return statement('if', { test, yes, no }) }
  / 'while' _ test:Group _ body:Body { return statement('while', { test, body }) }
  / 'for' _ '(' _ variable:Parameter _ (':' / Groovy 'in' W) _ items:Expression _ ')' _ body:Body
    { return statement('each', { variable, items, body }) }
  / 'for' _ '(' _ start:(Declaration / Evaluation)|.., Comma| _ ';' _ test:Expression? _ ';' _ steps:Expression|.., Comma| _ ')' _ body:Body
    { return statement('for', { start, test, steps, body }) }
  / Java 'switch' _ value:Group _ '{' cases:(_ @Case)* _ '}' { return statement('switch', { value, cases }) }
  / Java 'try' _ body:Block catches:(_ @Catch)* last:(_ 'finally' _ @Block)? &{ return last || catches.length }
    { return statement('try', { body, catches, last }) }
  / head:(Java @Declared / (Bsh / !Java !Jexl 'function' W _) { return { type: null } }) name:Name _ '(' _ parameters:Parameters _ ')' (_ 'throws' _ Type|1.., Comma|)? _ body:Block
    { return statement('method', { name, type: head.type, parameters, body }) }
  / @Simple End
  / value:Pasted &(Space ('\n' / Inserted)) { return statement('expression', { value }) }

Simple
  = Java 'import' W _ isStatic:('static' W _)? name:$(Word|1.., '.'| '.*'?) alias:(Groovy Space 'as' W _ @Name)?
    { return statement('import', { name, isStatic: isStatic !== null, alias }) }
  / 'do' W _ body:Body _ 'while' _ test:Group { return statement('do', { test, body }) }
  / 'return' W value:(Near @Expression)? { return statement('return', { value }) }
  / Java 'throw' W _ value:Expression { return statement('throw', { value }) }
  / Groovy 'assert' W _ test:Expression message:(Space [:,] _ @Expression)?
    { return statement('assert', { test, message, text: written(range()) }) }
  / kind:('break' / 'continue') W { return statement(kind) }
  / Groovy 'def' _ '(' _ variables:Parameters _ ')' _ '=' _ value:Expression { return statement('unpack', { variables, value }) }
  / Declaration
  / Evaluation

Evaluation = value:(Command / Expression) { return statement('expression', { value }) }
Command = Groovy !('(' _ Type _ ')') callee:Postfix &{ return callee.kind === 'name' || callee.kind === 'property' }
  Space !Operator !TypeOperator ![-+[({/] args:Argument|1.., Comma|
  { return { target: null, dot: '.', ...callee, kind: 'call', args: namedFirst(args) } }
Case = test:('case' W _ @Expression / 'default' { return null }) _ ':' body:Statements { return { test, body } }
Catch = 'catch' _ '(' _ Modifier* (Untyped _)? types:(@Type|1.., _ '|' _| _ &Name)? name:Name _ ')' _ body:Block
  { return { types: types ?? [], name, body } }

Declaration = head:Declared variables:Declarator|1.., Comma|
  { return statement('declare', { isFinal: /^([a-z]+ +)*final /.test(text()), variables: variables.map((one) => ({ ...one, type: head.type && head.type + one.type })) }) }
Declarator = name:Name (Bsh '[' Space ']' { refuseAt(offset(), 'BeanShell: name[]') })? type:Dimensions value:(_ '=' ![=~] _ @(Bsh @Items / Expression))? { return { name, type, value } }
Declared
  = Java Modifier* (Untyped _)? type:Type Near &Name { return { type } }
  / (Modifier* Untyped _ / Modifier+) &Name { return { type: null } }
Untyped = (Groovy 'def' / 'var' / !Java ('let' / 'const')) W
Modifier = Java ('final' / 'static' / 'public' / 'private' / 'protected') W _
Parameters = Parameter|.., Comma|
Parameter = head:Declared? one:Declarator { return { ...one, type: head?.type ? head.type + one.type : null } }

Type = name:TypeName dimensions:Dimensions { return name + dimensions }
TypeName = Primitive / @$(([a-z] Letter* '.')* ([A-Z] Letter*)|1.., '.'|) (Space Generics)?
Primitive = $(('int' / 'long' / 'double' / 'float' / 'boolean' / 'char' / 'byte' / 'short' / 'void') W)
// BeanShell has no generics, so JMeter fails there.
Generics = '<' _ (Type / '?' (_ ('extends' / 'super') _ Type)?)|.., Comma| _ '>' (Bsh { refuseAt(offset(), 'BeanShell: Type<…>') })?
Dimensions = pairs:(Space '[' Space ']')* { return '[]'.repeat(pairs.length) }

// Expressions

Expression
  = Lambda
  / target:Conditional rest:(_ @$('**' / '<<' / '>>>' / '>>' / [-+*/%&|^])? '=' ![=~] _ @Expression)?
    { return rest ? node('assign', { operator: rest[0], target, value: rest[1] }) : target }
Conditional
  = test:Binary _ '?' _ yes:Expression _ ':' _ no:Expression { return node('conditional', { test, yes, no }) }
  / left:Binary _ operator:(!Bsh @'?:' / Jexl @'??') _ right:Conditional { return node('binary', { operator, left, right }) }
  / Binary
Binary = first:Unary rest:(_ @TypeOperator _ @Type / Near @Operator _ @Unary / _ ![-+/] @Operator _ @Unary)*
  { return byPrecedence(first, rest) }
TypeOperator = @(Java @'instanceof' / Groovy @('as' / '!instanceof')) W
Operator
  = Groovy @('==~' / '=~' / '<=>' / '..<' / '..' / @('in' / '!in') W)
  / Jexl @($([=!] [~^$]) / '..' / JexlWord)
  / '===' / '!==' / '==' / '!=' / '<=' / '>=' / '&&' / '||'
  / !('++' / '--' / '->') @('<<' / '>>>' / '>>' / [-+*/%&|^<>]) !'='
JexlWord = name:('and' / 'or' / 'eq' / 'ne' / 'lt' / 'le' / 'gt' / 'ge' / 'div' / 'mod') W
  { return { and: '&&', or: '||', eq: '==', ne: '!=', lt: '<', le: '<=', gt: '>', ge: '>=', div: '/', mod: '%' }[name] }

Unary
  = operator:('++' / '--') _ target:Unary { return node('update', { operator, prefix: true, target }) }
  / operator:[-+] _ operand:Unary { return node('unary', { operator, operand }) }
  / first:Tight rest:(Groovy Space @'**' _ @Operand)* { return byPrecedence(first, rest) }
Operand = Tight / Unary
Tight
  = operator:([!~] / Jexl 'not' W { return '!' }) _ operand:Operand { return node('unary', { operator, operand }) }
  / Jexl name:('empty' / 'size') W _ !'(' operand:Operand { return call(name, [operand]) }
  / Java '(' _ type:(@Primitive _ ')' _ / @Type _ ')' Near !Operator) operand:Operand
    { return node('typed', { operator: 'cast', operand, type }) }
  / target:Postfix operator:(Near @('++' / '--'))? { return operator ? node('update', { operator, prefix: false, target }) : target }

Postfix = first:Primary rest:(_ @Member / Near @Index)* { return rest.reduce((target, next) => ({ ...next, target }), first) }
Member
  = dot:Dot _ name:Word args:Arguments? { return args ? node('call', { dot, name, args }) : node('property', { dot, name }) }
  / Groovy dot:Dot &['"] key:String &{ return key.parts.length === 1 && typeof key.parts[0] === 'string' }
    { return node('property', { dot, name: key.parts[0] }) }
  / Groovy '.' &['"] index:String { return node('index', { index }) }
Dot = '.' / !Bsh @'?.' / Groovy @'*.'
Index
  = '[' items:Enclosed ']' &{ return items.length === 1 && items[0].kind } { return node('index', { index: items[0] }) }
  / Groovy '(' args:Enclosed ')' { return node('call', { dot: '.', name: 'call', args: namedFirst(args) }) }
Arguments
  = Near '(' args:Enclosed ')' closures:(_ @Closure)* { return [...namedFirst(args), ...closures] }
  / (_ @Closure)+
Enclosed = &{ return breaks.push(false) } _ @Argument|.., Comma| (Groovy Comma)? _ &{ breaks.pop(); return true }
Argument = Groovy @(name:Word { return word(name) } / String / Number / Group) _ ':' _ @Expression / Expression
Group = '(' items:Enclosed ')' &{ return items.length === 1 && items[0].kind } { return items[0] }

Primary
  = Pasted / Number / String / Group / Closure
  / value:('true' / 'false' / 'null') W { return node('constant', { value: JSON.parse(value) }) }
  / Groovy '[' _ ':' _ ']' { return node('map', { entries: [] }) }
  / !Bsh '[' items:Enclosed ']' &{ return !items.some(Array.isArray) } { return node('list', { items }) }
  / Groovy '[' entries:Enclosed ']' &{ return entries.every(Array.isArray) } { return node('map', { entries }) }
  / 'new' W _ type:TypeName _ '(' args:Enclosed ')' { return node('new', { type, args: namedFirst(args) }) }
  / 'new' W _ name:TypeName sizes:(Space '[' _ @Expression _ ']')+ rest:Dimensions
    { return node('array', { type: name + '[]'.repeat(sizes.length) + rest, sizes, items: null }) }
  / 'new' W _ type:Type &{ return type.endsWith(']') } _ array:Items { return { ...array, type } }
  / name:Name args:Arguments? { return args ? call(name, args) : node('name', { name }) }
Items = '{' _ items:(Items / Expression)|.., Comma| Comma? _ '}' { return node('array', { type: null, sizes: [], items }) }

Closure = Groovy '{' parameters:(_ @Parameters _ '->')? body:Statements _ '}'
  { return node('closure', { parameters, body: statement('block', { body }) }) }
Lambda = Groovy parameters:('(' _ @Parameters _ ')' / name:Name { return [{ name, type: null, value: null }] }) _ '->' _
  body:(Block / only:Evaluation { return statement('block', { body: [only] }) })
  { return node('closure', { parameters, body }) }

// Literals

Inserted = '\uFFFF' { return insertedAt(offset()) }
Pasted = head:$(Digits ('.' Digits?)?)? first:Inserted rest:(Inserted / $Letter+ / @'.' &[0-9\uFFFF])*
  { return node('pasted', { parts: [...(head ? [head] : []), first, ...rest] }) }
Digits = [0-9]+ (Groovy '_'+ [0-9]+)*
Number = ('0x'i [0-9a-f]i+ / Groovy '0b'i [01]+ / (Digits ('.' Digits / Bsh '.')? / '.' Digits) ('e'i [-+]? Digits)?) [lfdgi]i? W
  { return node('number', { text: text() }) }

String
  = Groovy "'''" parts:(!"'''" @Character)* "'''" { return string("'''", parts) }
  / Groovy '"""' parts:(Interpolation / !('"""' / '$') @Character)* '"""' { return string('"""', parts) }
  / "'" parts:(Jexl @'\\"' / !['\n] @Character)* "'" { return string("'", parts) }
  / '"' parts:(Jexl @"\\'" / Interpolation / !(["\n] / Groovy '$') @Character)* '"' { return string('"', parts) }
  / Groovy '/' !'*' parts:(Interpolation / '\\' @'/' / Unicode / Inserted / [^/])+ '/' { return string('/', parts) }
Character
  = Inserted / [^\\] / Unicode / '\\' @['"\\]
  / !Jexl '\\' letter:[btnfr] { return JSON.parse('"\\' + letter + '"') }
  / Java '\\' digits:$([0-3] [0-7] [0-7] / [0-7] [0-7]?) { return String.fromCharCode(parseInt(digits, 8)) }
  / Groovy '\\' @('$' / '\n' { return '' })
  / Jexl @'\\' !Inserted ![btnfr]
Unicode = '\\u' digits:$[0-9a-f]i|4| { return String.fromCharCode(parseInt(digits, 16)) }
Interpolation
  = Groovy '$' '{' _ @Expression _ '}'
  / Groovy '$' names:($(![0-9] (!'$' Letter)+))|1.., '.'|
    { return names.slice(1).reduce((target, name) => node('property', { target, dot: '.', name }), node('name', { name: names[0] })) }

// Words and white space

Name = !Keyword @Word
Keyword
  = ('if' / 'else' / 'for' / 'while' / 'do' / 'return' / 'break' / 'continue' / 'new' / 'true' / 'false' / 'null') W
  / Java ('switch' / 'case' / 'default' / 'try' / 'catch' / 'finally' / 'throw' / 'import' / 'instanceof' / 'class') W
  / Groovy ('def' / 'assert' / 'as' / 'in') W
  / Jexl JexlWord
Word = $(![0-9] Letter+)
Letter = [a-zA-Z0-9_$\u00C0-\u00D6\u00D8-\u00F6\u00F8-\u024F\u0400-\u0481\u3041-\u3096\u30A1-\u30FA\u4E00-\u9FA5\uAC00-\uD7A3]
W = !Letter
Comma = _ ',' _
Near = &{ return breaks.at(-1) } Space / _
Space = ([ \t\f]+ / Groovy '\\\n' / Comment)*
_ = Space ('\n' Space)*
Comment
  = ('//' [^\n]* / '/*' (!'*/' .)* '*/') { comment(range()) }
  / '/*' { refuseAt(offset(), '/*') }
`
