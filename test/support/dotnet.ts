// Compiles and runs C# with current .NET, the runtime of Godot's .NET edition and MonoGame, where the machine has it.
//
// Nothing here reaches a network: no command has a source of packages, sends telemetry or looks for updates.
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { globSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { onPath } from './browser.ts';
import type { Ending } from './players.ts';

const MAJOR = 10;
export const FRAMEWORK: string = `net${MAJOR}.0`;
const PROGRAM = onPath('dotnet');
const ROOT = PROGRAM === undefined ? '' : dirname(realpathSync(PROGRAM));

function inRoot(pattern: string): string | undefined {
  return ROOT === '' ? undefined : globSync(join(ROOT, pattern)).sort().at(-1);
}
const SDK = inRoot(`sdk/${MAJOR}.*`);

/** For `skip` of a test: why it can't run, or `false`. CI never skips. */
export const withoutDotnet: string | false =
  process.env['REQUIRE_ENGINES'] === undefined && SDK === undefined && `there is no SDK of .NET ${MAJOR} on the PATH`;

const ENV = {
  ...process.env,
  DOTNET_ROOT: ROOT,
  DOTNET_NOLOGO: '1',
  DOTNET_CLI_TELEMETRY_OPTOUT: '1',
  DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE: '1',
  DOTNET_SKIP_WORKLOAD_INTEGRITY_CHECK: '1',
  DOTNET_GENERATE_ASPNET_CERTIFICATE: 'false',
  DOTNET_ADD_GLOBAL_TOOLS_TO_PATH: 'false',
  // A killed program would leave its debugger's pipes in the temporary folder.
  DOTNET_EnableDiagnostics: '0',
  // Builds leave no server behind.
  DOTNET_CLI_USE_MSBUILD_SERVER: '0',
  MSBUILDDISABLENODEREUSE: '1',
  UseSharedCompilation: 'false',
};

/** Returns a folder that ends with the test. Projects below it have no source of packages. */
export function dotnetFolder(t: Ending): string {
  const folder = mkdtempSync(join(tmpdir(), 'bm-dotnet-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(
    join(folder, 'nuget.config'),
    '<configuration><packageSources><clear /></packageSources></configuration>',
  );
  writeFileSync(
    join(folder, 'global.json'),
    JSON.stringify({ sdk: { version: `${MAJOR}.0.100`, rollForward: 'latestFeature' } }),
  );
  return folder;
}

/** Runs `dotnet` in a `dotnetFolder`, which also gets its settings and caches. Returns what it prints. */
export async function dotnet(folder: string, ...words: string[]): Promise<string> {
  const env = { ...ENV, DOTNET_CLI_HOME: join(folder, '.home'), NUGET_PACKAGES: join(folder, '.home/packages') };
  const ran = promisify(execFile)('dotnet', words, { cwd: folder, env });
  return (await ran.catch(({ stdout, stderr, message }) => assert.fail(`${stdout}${stderr}` || message))).stdout;
}

/** Returns the path of a program. It calls the compiler directly, which is seconds quicker than a project. */
export async function compileForDotnet(t: Ending, sources: readonly string[], ...options: string[]): Promise<string> {
  const folder = dotnetFolder(t);
  const program = join(folder, 'program.dll');
  const references = inRoot(`packs/Microsoft.NETCore.App.Ref/${MAJOR}.*/ref/${FRAMEWORK}`);
  assert.ok(SDK !== undefined && references !== undefined, `install the SDK of .NET ${MAJOR}`);
  const words = ['-nologo', '-warn:9999', '-warnaserror', '-optimize', '-define:NET5_0_OR_GREATER', `-out:${program}`];
  const referenced = globSync(join(references, '*.dll')).map((file) => `-reference:${file}`);
  await dotnet(folder, join(SDK, 'Roslyn/bincore/csc.dll'), ...words, ...referenced, ...options, ...sources);
  const runtimeOptions = { framework: { name: 'Microsoft.NETCore.App', version: `${MAJOR}.0.0` } };
  writeFileSync(join(folder, 'program.runtimeconfig.json'), JSON.stringify({ runtimeOptions }));
  return program;
}

/** The program ends with the test at the latest. */
export function startDotnet(t: Ending, program: string, ...words: string[]): ChildProcessWithoutNullStreams {
  const child = spawn('dotnet', [program, ...words], { env: ENV });
  t.after(() => child.kill('SIGKILL'));
  return child;
}
