/** What is said about anything that a user edits. */
export const documentText = {
  'document.changed': { en: '{name} was changed while you were editing it.', 'zh-CN': '你编辑期间，{name}已被修改。' },
  'document.choose': {
    en: 'Which version stays? The other one is saved as a copy.',
    'zh-CN': '保留哪个版本？另一个版本将另存为副本。',
  },
  'document.completeFirst': {
    en: 'Correct the problems of your version first, so that it can be saved.',
    'zh-CN': '请先修正你的版本中的问题，以便保存。',
  },
  'document.keepTheirs': { en: 'Keep the other version', 'zh-CN': '保留另一个版本' },
  'document.keepMine': { en: 'Keep my version', 'zh-CN': '保留我的版本' },
  'document.discard': { en: 'Discard my changes', 'zh-CN': '放弃我的更改' },
  'document.copied': { en: 'The copy is in {copies}.', 'zh-CN': '副本已保存到{copies}。' },
  'document.gone': { en: '{name} was deleted elsewhere.', 'zh-CN': '{name}已在别处被删除。' },
  'document.unreadable': { en: '{name} cannot be read.', 'zh-CN': '{name}无法读取。' },
  'document.notWritten': { en: 'Your changes are kept as a draft.', 'zh-CN': '你的修改已保留为草稿。' },
  'document.bringBack': { en: 'Bring it back', 'zh-CN': '恢复' },
  'document.saveCopy': { en: 'Save my version as a copy', 'zh-CN': '将我的版本另存为副本' },
  'document.lacksSecrets': {
    en: 'This draft lacks the secrets or large files that you had added.',
    'zh-CN': '此草稿不包含你之前添加的密钥或大文件。',
  },
  'document.enterAgain': {
    en: 'The browser does not store them. Enter them again.',
    'zh-CN': '浏览器不会存储它们，请重新输入。',
  },
  'document.notKept': {
    en: 'The browser cannot store this draft. A reload would lose your changes.',
    'zh-CN': '浏览器无法存储此草稿，重新加载会丢失你的修改。',
  },
} as const
