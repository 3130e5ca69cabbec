// `bluemarble completion`: prints a script that completes commands, options and their choices in bash or zsh.
//
// The script holds a table made from the commands' definitions, so a Tab starts no Node.js.
import { Argument, type Command, type Option } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import { commandsBelow, spellingOf, wordsAfter } from './command-tree.ts';
import { EXIT_HELP } from './options.ts';

/** Where we offer nothing, both shells complete file names. */
const HOOKS = {
  bash: `_bluemarble() {
  local offer line="\${COMP_LINE:0:COMP_POINT}" current=''
  local -a typed
  # Bash splits its own list of words at = and :, so read the line.
  read -ra typed <<< "$line"
  if [[ $line != *[[:space:]] ]]; then
    current=\${typed[\${#typed[@]}-1]}
    typed=("\${typed[@]:0:\${#typed[@]}-1}")
  fi
  if [[ $current == --*=* ]]; then
    typed+=("\${current%%=*}")
    current=\${current#*=}
  fi
  _bluemarble_offer "$current" "\${typed[@]:1}"
  COMPREPLY=($(compgen -W "$offer" -- "$current"))
}
complete -o default -F _bluemarble bluemarble`,
  zsh: `_bluemarble() {
  local offer
  local -a typed=("\${(@)words[2,CURRENT-1]}")
  if [[ $PREFIX == --*=* ]]; then
    typed+=("\${PREFIX%%=*}")
    compset -P 1 '*='
  fi
  _bluemarble_offer "$PREFIX" "\${typed[@]}"
  if [[ -n $offer ]]; then compadd -- \${=offer}; else _files; fi
}
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit; }
compdef _bluemarble bluemarble`,
} as const;

export type Shell = keyof typeof HOOKS;

/** Both shells run this. It takes the word at the cursor and the words before it, and sets `offer`. */
const OFFER = `_bluemarble_offer() {
  local current="$1" named='' last='' is_first=1 word next options valued
  shift
  _bluemarble_command ''
  if [[ \${1-} == help ]]; then shift; fi
  for word in "$@"; do
    if [[ -n $is_first ]] && _bluemarble_command "\${named:+$named }$word"; then continue; fi
    is_first=''
    last=$word
  done
  offer=''
  if [[ -n $last && " $valued " == *" $last "* && $current != -* ]]; then _bluemarble_choices "$named $last"
  elif [[ $current == -* ]]; then offer=$options
  elif [[ -n $is_first ]]; then offer=$next
  fi
}`;

export function completionCommand(program: Command): void {
  program
    .command('completion')
    .summary('print a script for Tab completion in bash or zsh')
    .description('Prints a script that completes commands, options and their choices when you press Tab.')
    .addArgument(new Argument('<shell>', 'your shell').choices(Object.keys(HOOKS)))
    .addHelpText(
      'after',
      `
Load the file in ~/.bashrc or ~/.zshrc with \`source\`. Write it again after an upgrade.
It completes the word \`bluemarble\`, so put node_modules/.bin on your PATH, or set an alias for npx.

Examples:
  bluemarble completion bash > ~/.bluemarble.bash
  bluemarble completion zsh > ~/.bluemarble.zsh
${EXIT_HELP}`,
    )
    .action((shell: Shell) => openTerminal().print(completionScript(program, shell)));
}

export function completionScript(program: Command, shell: Shell): string {
  const commands = [program, ...commandsBelow(program)];
  return `# Tab completion for ${shell}, written by \`bluemarble completion ${shell}\`.
_bluemarble_command() {
  case "$1" in
${commands.map(commandCase).join('\n')}
    *) return 1 ;;
  esac
}
_bluemarble_choices() {
  case "$1" in
${commands.flatMap(choiceCases).join('\n')}
  esac
}
${OFFER}
${HOOKS[shell]}
`;
}

function commandCase(command: Command): string {
  const options = command.createHelp().visibleOptions(command);
  const flags = (some: readonly Option[]): string => some.flatMap(({ long }) => long ?? []).join(' ');
  const valued = flags(options.filter(({ required, optional }) => required || optional));
  const next = wordsAfter(command).join(' ');
  return `    '${spellingOf(command)}') named=$1 next='${next}' options='${flags(options)}' valued='${valued}' ;;`;
}

function choiceCases(command: Command): readonly string[] {
  return command.options.flatMap(({ long, argChoices }) =>
    argChoices === undefined ? [] : `    '${spellingOf(command)} ${long}') offer='${argChoices.join(' ')}' ;;`,
  );
}
