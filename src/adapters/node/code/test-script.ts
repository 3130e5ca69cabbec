// Runs a project's own `npm test`, such as Vitest or Jest, once and without a terminal.
//
// `studio-project.ts` calls it for `publish`. The script gets a process group, so that a stop reaches all its processes.
import { spawn } from 'node:child_process';

const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const SHOWN_CHARS = 6_000;
const WATCHES = /(?:^|\s)(?:--watch(?:All)?(?:=true)?|vitest (?:watch|dev|-w)|nodemon)(?!\S| false)/;

/** Whether the script's words ask for a run that never ends. */
export function isWatching(script: string): boolean {
  return WATCHES.test(script);
}

/** Returns the end of the script's output if it fails or takes longer than `limitMs`, and `undefined` if it passes. */
export async function runTestScript(folder: string, limitMs: number): Promise<string | undefined> {
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const isWindows = process.platform === 'win32';
  // Runners don't watch if `CI` is set.
  const child = spawn('npm test', {
    cwd: folder,
    env: { ...env, CI: 'true', NO_COLOR: '1' },
    shell: true,
    detached: !isWindows,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let text = '';
  const add = (part: string): void => void (text = (text + part).slice(-SHOWN_CHARS));
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', add);
  const kill = (): void => {
    if (child.pid === undefined) return;
    if (isWindows) spawn('taskkill', ['/pid', String(child.pid), '/t', '/f'], { stdio: 'ignore' });
    else killGroup(child.pid);
  };
  const stop = (signal: NodeJS.Signals): void => {
    kill();
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
  };
  for (const signal of STOP_SIGNALS) process.once(signal, stop);
  const timer = setTimeout(() => {
    add(`\n\`npm test\` didn't end within ${limitMs / 1_000} s. Make it run once, as \`vitest run\` does.`);
    kill();
    // A process that has left the group may still hold the pipes.
    for (const stream of [child.stdout, child.stderr]) stream.destroy();
  }, limitMs);
  child.on('error', ({ message }) => add(message));
  // A server that the script has left running would hold the pipes.
  child.on('exit', kill);
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  clearTimeout(timer);
  for (const signal of STOP_SIGNALS) process.off(signal, stop);
  return code === 0 ? undefined : text.trim();
}

function killGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGKILL');
  } catch (cause) {
    // The group has ended. macOS answers EPERM while only zombies are left.
    if (!['ESRCH', 'EPERM'].includes(Object(cause).code)) throw cause;
  }
}
