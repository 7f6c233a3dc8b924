; Adds a folder to PATH, or removes it. The value is handled in memory of its own, because NSIS cuts off long strings.
; Entries such as %USERPROFILE%\bin stay as they are.
!include LogicLib.nsh

!define PATH_KEY_USER 'p 0x80000001, w "Environment"'
!define PATH_KEY_MACHINE 'p 0x80000002, w "SYSTEM\CurrentControlSet\Control\Session Manager\Environment"'

; owner is USER or MACHINE, and action is add or remove. Sets the error flag if PATH cannot be read or written.
!macro changePath owner action folder
  System::Store S
  StrCpy $9 "${folder}"
  ; $0: the last result, $1: the key, $2: a size in bytes
  System::Call 'advapi32::RegOpenKeyExW(${PATH_KEY_${owner}}, i 0, i 3, *p .r1) i .r0'
  ${if} $0 = 0
    System::Call 'advapi32::RegQueryValueExW(p r1, w "Path", p 0, p 0, p 0, *i 0 r2) i .r0'
    ; $3: the old value, $4: the new one. Both begin filled with zeros.
    IntOp $5 $2 + 4
    System::Alloc $5
    Pop $3
    IntOp $5 ${NSIS_MAX_STRLEN} * 2
    IntOp $5 $5 + $2
    IntOp $5 $5 + 8
    System::Alloc $5
    Pop $4
    ${if} $0 = 0
      System::Call 'advapi32::RegQueryValueExW(p r1, w "Path", p 0, p 0, p r3, *i r2) i .r0'
    ${elseIf} $0 = 2 ; There is no PATH yet.
      StrCpy $0 0
    ${endIf}
    ${if} $0 = 0
      !insertmacro copyOtherEntries
      !if ${action} == add
        !insertmacro appendEntry "w r9"
        StrCpy $8 changed
      !endif
      ${if} $8 == changed
        !insertmacro writePath
      ${endIf}
    ${endIf}
    System::Free $3
    System::Free $4
    System::Call 'advapi32::RegCloseKey(p r1)'
  ${endIf}
  ClearErrors
  ${if} $0 <> 0
    SetErrors
  ${endIf}
  System::Store L
!macroend

; Copies the entries of $3 to $4, except the folder $9. $8 says whether that was there.
!macro copyOtherEntries
  StrCpy $8 ""
  StrCpy $5 $3 ; the start of an entry
  ${do}
    System::Call 'shlwapi::StrChrW(p r5, i 59) p .r6' ; the next semicolon
    ${if} $6 <> 0
      System::Call '*$6(&i2 0)'
    ${endIf}
    System::Call 'kernel32::lstrcpynW(w .r7, p r5, i ${NSIS_MAX_STRLEN})'
    ${if} $7 == $9
    ${orIf} $7 == "$9\"
      StrCpy $8 changed
    ${elseIf} $7 != ""
      !insertmacro appendEntry "p r5"
    ${endIf}
    IntOp $5 $6 + 2
  ${loopUntil} $6 = 0
!macroend

!macro appendEntry argument
  System::Call 'kernel32::lstrlenW(p r4) i .r7'
  ${if} $7 > 0
    System::Call 'kernel32::lstrcatW(p r4, w ";")'
  ${endIf}
  System::Call 'kernel32::lstrcatW(p r4, ${argument})'
!macroend

!macro writePath
  System::Call 'kernel32::lstrlenW(p r4) i .r2'
  IntOp $2 $2 + 1
  IntOp $2 $2 * 2
  System::Call 'advapi32::RegSetValueExW(p r1, w "Path", i 0, i 2, p r4, i r2) i .r0' ; 2 is REG_EXPAND_SZ
  ; WM_SETTINGCHANGE to all windows, so that Explorer gives the new value to new terminals.
  SendMessage 0xFFFF 0x1A 0 "STR:Environment" /TIMEOUT=2000
!macroend
