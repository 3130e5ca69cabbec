// An account's characters, played against a world of real processes that has three for each account.
using System.Threading.Tasks;
using static BlueMarble.Tests.Program;

namespace BlueMarble.Tests
{
    internal static class CharacterTests
    {
        public static Task Run(string[] gateways) =>
            Test("an account creates, plays and deletes a character, which outlasts a new password", () => Plays(gateways));

        private static async Task Plays(string[] gateways)
        {
            Client account = await Player(gateways, "cora"), stranger = await Player(gateways, "dan"), hero = NewClient(gateways);
            AccountCharacters characters = account.Account.Characters;
            long second = (await characters.CreateAsync()).OrThrow();
            Equal(CharacterRefusal.NoSuchCharacter, (await hero.PlayAsync(stranger, second)).Refusal);
            Equal(CharacterRefusal.FirstCharacter, (await hero.PlayAsync(account, account.Player)).Refusal);
            Equal(second, (await hero.PlayAsync(account, second)).OrThrow().Player);
            string before = JsonValue.Parse(hero.StoredSession)["token"].AsString;
            (await account.Account.ChangePasswordAsync(Password, "another horse")).OrThrow();
            await Until("the character has a new session", () => hero.State == ClientState.Ready && !hero.StoredSession.Contains(before));
            Equal(7, (await hero.CallAsync("trade.give", Gift(account.Player, 3))).OrThrow()["gold"].AsLong);
            (await characters.DeleteAsync(second)).OrThrow();
            await Until("the deleted character is logged out", () => hero.State == ClientState.LoggedOut);
            AccountCharacterList left = (await characters.ListAsync()).OrThrow();
            Equal("1 1 True", left.Players.Count + " " + left.FreeSlots + " " + left.NextSlotAtMs.HasValue);
        }
    }
}
