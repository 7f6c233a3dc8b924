/** The figures of language models, in key figures, tables and charts. */
export const answerText = {
  'answers.title': { en: 'Language model', 'zh-CN': '语言模型' },
  'answers.times': { en: 'Times of answers', 'zh-CN': '回答的耗时' },
  'answers.count': { en: '{count} answers', 'zh-CN': '{count} 个回答' },
  'answers.firstText': { en: 'First token (TTFT)', 'zh-CN': '首 token 时间（TTFT）' },
  'answers.tokenGap': { en: 'Between tokens (ITL)', 'zh-CN': 'token 间隔（ITL）' },
  'answers.textGap': { en: 'Single gaps in the text', 'zh-CN': '文本的单次间隔' },
  'answers.speed': { en: 'Speed of an answer', 'zh-CN': '单个回答的速度' },
  'answers.tokenRate': { en: 'Output of the server', 'zh-CN': '服务器总输出' },
  'answers.promptRate': { en: 'Input of the server', 'zh-CN': '服务器总输入' },
  'answers.withStat': { en: '{name}, {stat}', 'zh-CN': '{name} {stat}' },
  'answers.unit': { en: 'tokens/s', 'zh-CN': 'token/s' },
  'answers.ofPrompts': { en: 'prompts {rate}', 'zh-CN': '提示词 {rate}' },
  'answers.median': { en: 'median {value}', 'zh-CN': '中位数 {value}' },
  'answers.gapNote': { en: 'ITL: {gap} between tokens', 'zh-CN': 'ITL：token 间隔 {gap}' },
  'answers.noUsage': { en: 'no tokens were reported', 'zh-CN': '未收到 token 用量' },
  'answers.speeds': { en: 'Tokens/s per answer: {figures}', 'zh-CN': '单个回答 token/s：{figures}' },

  'tokens.title': { en: 'Tokens', 'zh-CN': 'Token' },
  'tokens.ofAnswers': { en: 'Answers', 'zh-CN': '回答' },
  'tokens.ofPrompts': { en: 'Prompts', 'zh-CN': '提示词' },
  'tokens.total': { en: 'Total', 'zh-CN': '总数' },
  'tokens.rate': { en: 'Per second', 'zh-CN': '每秒' },
  'tokens.mean': { en: 'Each, mean', 'zh-CN': '单个平均' },
  'tokens.cached': {
    en: 'From the cache: {count} tokens of prompts ({share})',
    'zh-CN': '命中缓存：{count} 个提示词 token（{share}）',
  },

  'answerParts.title': { en: 'Answers by step', 'zh-CN': '各步骤的回答' },
  'answerParts.speed': { en: 'Speed', 'zh-CN': '速度' },
  'answerParts.rate': { en: 'Tokens/s', 'zh-CN': 'Token/s' },
  'answerParts.prompt': { en: 'Prompt', 'zh-CN': '提示词' },
  'answerParts.answer': { en: 'Answer', 'zh-CN': '回答' },
  'answerParts.note': {
    en: 'Speed: the median tokens/s of one answer. Prompt, answer: their mean tokens',
    'zh-CN': '速度：单个回答 token/s 的中位数。提示词、回答：平均 token 数',
  },

  'goodput.title': { en: 'Goodput', 'zh-CN': '有效吞吐' },
  'goodput.requests': { en: 'Passed all checks', 'zh-CN': '通过全部检查' },
  'goodput.share': { en: '{share} passed all checks', 'zh-CN': '{share} 通过全部检查' },
} as const
