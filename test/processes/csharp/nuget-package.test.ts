// The C# client as users of .NET build it: as a NuGet package in a new project, and as sources in a Godot project.
//
// Each project has the defaults of `dotnet new`, such as nullable references and implicit usings.
import assert from 'node:assert/strict';
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'node:test';
import { readDescription } from '../../../src/codegen/read-description.ts';
import { worldSource } from '../../../src/codegen/csharp/world-source.ts';
import { awkwardDescription } from '../../support/awkward-description.ts';
import { dotnet, dotnetFolder, FRAMEWORK, withoutDotnet as skip } from '../../support/dotnet.ts';
import { CSHARP } from '../../support/mono.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, until, upSmall } from '../../support/real-world.ts';

const ROOT = join(CSHARP, '../..');
const WORLD = join(ROOT, 'test/support/auction-world.ts');
const PROJECT = 'BlueMarble.Client.csproj';
/** Users' SDKs download these references from NuGet. The SDK has its own copy of them, for inline tasks. */
const STANDARD_WITHOUT_NUGET = `<Project>
  <PropertyGroup Condition="'$(TargetFramework)' == 'netstandard2.0'">
    <DisableImplicitFrameworkReferences>true</DisableImplicitFrameworkReferences>
  </PropertyGroup>
  <ItemGroup Condition="'$(TargetFramework)' == 'netstandard2.0'">
    <Reference Include="$(MSBuildToolsPath)/ref/netstandard.dll" Private="false" Pack="false" />
  </ItemGroup>
</Project>`;

function listingWith(part: string): string {
  const page = readFileSync(join(ROOT, 'docs/build/unity.md'), 'utf8');
  const blocks = [...page.matchAll(/^```csharp\n([^]*?)^```$/gm)].map(([, code = '']) => code);
  return blocks.find((code) => code.includes(part)) ?? assert.fail(`the page has no listing with ${part}`);
}

async function writeTypes(file: string): Promise<void> {
  const { code, err } = await runCommand(['feature', 'types', '--csharp', WORLD, '--out', file]);
  assert.equal(code, 0, err);
}

test("the manual's bot plays in a real world, with the package from a local folder", { skip }, async (t) => {
  const folder = dotnetFolder(t);
  for (const part of [PROJECT, 'bluemarble'])
    cpSync(join(CSHARP, part), join(folder, 'client', part), { recursive: true });
  writeFileSync(join(folder, 'client/Directory.Build.props'), STANDARD_WITHOUT_NUGET);
  await dotnet(folder, 'pack', `client/${PROJECT}`, '--output', 'packages', '-warnaserror');

  await dotnet(folder, 'new', 'console', '--output', 'bot', '--no-restore', '--no-update-check');
  await dotnet(folder, 'add', 'bot', 'package', 'BlueMarble.Client', '--source', join(folder, 'packages'));
  const installed = globSync('.home/packages/bluemarble.client/*/lib/*/*', { cwd: folder });
  assert.deepEqual(
    installed.map((path) => path.split(/[\\/]/).slice(-2).join('/')).sort(),
    [FRAMEWORK, 'netstandard2.0'].flatMap((target) =>
      ['dll', 'xml'].map((end) => `${target}/BlueMarble.Client.${end}`),
    ),
  );
  writeFileSync(join(folder, 'bot/Program.cs'), listingWith('static class Bot'));
  await writeTypes(join(folder, 'bot/World.cs'));
  writeFileSync(join(folder, 'bot/Awkward.cs'), worldSource(readDescription(awkwardDescription).features, 'Awkward'));
  await dotnet(folder, 'build', 'bot', '--output', 'built', '-warnaserror');

  const { world, basePort } = await upSmall(t, '--world', WORLD);
  await until(world, allUp);
  const play = async (): Promise<string> => (await dotnet(folder, 'built/bot.dll', urlOf(basePort + 4))).trim();
  assert.equal(await play(), 'The bot has 1000 gold.');

  // Projects for an older .NET get the other library.
  const standard = installed.find((path) => /netstandard2\.0.*\.dll$/.test(path)) ?? '';
  cpSync(join(folder, standard), join(folder, 'built', basename(standard)));
  assert.equal(await play(), 'The bot has 1000 gold.');
});

test(
  "the add-on's folder, generated types and the manual's Godot script compile without a warning",
  { skip },
  async (t) => {
    const folder = dotnetFolder(t);
    await dotnet(folder, 'new', 'classlib', '--output', 'game', '--no-restore', '--no-update-check');
    cpSync(join(CSHARP, 'bluemarble'), join(folder, 'game/addons/bluemarble'), { recursive: true });
    cpSync(join(CSHARP, 'tests/engines/Godot.cs'), join(folder, 'game/Godot.cs'));
    writeFileSync(join(folder, 'game/Online.cs'), listingWith('using Godot;'));
    await writeTypes(join(folder, 'game/World.cs'));
    const props = '<Project><PropertyGroup><DefineConstants>GODOT</DefineConstants></PropertyGroup></Project>';
    writeFileSync(join(folder, 'game/Directory.Build.props'), props);
    await dotnet(folder, 'build', 'game', '-warnaserror');
    const built = readFileSync(join(folder, `game/bin/Debug/${FRAMEWORK}/game.dll`));
    assert.ok(
      built.includes('user://bluemarble-player.json', 0, 'utf16le'),
      "the library's part for Godot is in the game",
    );
  },
);
