/** Texts of the project folder. */
export const projectText = {
  'folder.open': { en: 'Open folder…', 'zh-CN': '打开文件夹…' },
  'folder.openFirst': { en: 'Open a project folder', 'zh-CN': '打开项目文件夹' },
  'folder.close': { en: 'Close folder', 'zh-CN': '关闭文件夹' },
  'folder.title': { en: 'Project folder', 'zh-CN': '项目文件夹' },
  'folder.empty': { en: 'This folder has no tasks yet', 'zh-CN': '此文件夹中还没有任务' },
  'folder.emptyText': {
    en: 'Tasks that you create, record or import are saved in it as files.',
    'zh-CN': '新建、录制或导入的任务会以文件形式保存在其中。',
  },
  'folder.stored': {
    en: '1 task is not in the folder | {n} tasks are not in the folder',
    'zh-CN': '{n} 个任务不在文件夹中',
  },
  'folder.moveAll': { en: 'Move to the project folder', 'zh-CN': '移到项目文件夹' },
  'folder.notInFolder': { en: 'not in the folder', 'zh-CN': '不在文件夹中' },
  'folder.wasMoved': { en: 'Was this folder moved from {from}?', 'zh-CN': '此文件夹是从 {from} 移来的吗？' },
  'folder.fileWasMoved': { en: 'Was {from} moved to {to}?', 'zh-CN': '{from} 是否已移到 {to}？' },
  'folder.linkHint': {
    en: 'If you link them, it gets the earlier runs, baselines and secrets.',
    'zh-CN': '关联后，它将获得之前的运行、基线和机密。',
  },
  'folder.link': { en: 'Link', 'zh-CN': '关联' },
  'folder.keepApart': { en: 'Keep separate', 'zh-CN': '不关联' },
  'folder.moved': {
    en: '1 task was moved to the folder, with its history. | {n} tasks were moved to the folder, with their history.',
    'zh-CN': '已将 {n} 个任务连同历史移到文件夹。',
  },
  'folder.ofScript': { en: 'set by the script', 'zh-CN': '由脚本设定' },
  'folder.broken': { en: '1 file cannot be read | {n} files cannot be read', 'zh-CN': '{n} 个文件无法读取' },
  'folder.brokenHint': {
    en: 'Correct it in a text editor. Stampede does not change it. | Correct them in a text editor. Stampede does not change them.',
    'zh-CN': '请用文本编辑器修正。Stampede 不会修改这些文件。',
  },
  'folder.line': { en: 'line {line}', 'zh-CN': '第 {line} 行' },
  'folder.changed': { en: '{path} was changed while you were editing it.', 'zh-CN': '你编辑期间，{path}已被修改。' },
  'folder.choose': {
    en: 'Which version stays in the file? The other one is saved as a copy.',
    'zh-CN': '文件中保留哪个版本？另一个版本将另存为副本。',
  },
  'folder.keepFile': { en: 'Keep the file’s version', 'zh-CN': '保留文件的版本' },
  'folder.keepEdit': { en: 'Keep my version', 'zh-CN': '保留我的版本' },
  'folder.saveCopy': { en: 'Save my version as a copy', 'zh-CN': '将我的版本另存为副本' },
  'folder.unusable': { en: '{path} cannot be read or was removed.', 'zh-CN': '{path}无法读取或已被删除。' },
  'folder.untouched': { en: 'Your changes are not written to it.', 'zh-CN': '你的修改不会写入该文件。' },
  'folder.completeFirst': {
    en: 'Correct the problems of your version first, so that it can be saved.',
    'zh-CN': '请先修正你的版本中的问题，以便保存。',
  },
  'folder.copied': { en: 'The copy is in {paths}.', 'zh-CN': '副本已保存到{paths}。' },
}
