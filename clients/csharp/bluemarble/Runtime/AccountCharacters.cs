// The characters of an account: list, create and delete them, and play one on a client of its own.
//
// `Account.Characters` has one. A character proves itself with the account's current token, so it needs no password or key.
using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    /// <summary>Why a call about characters is rejected.</summary>
    public enum CharacterRefusal { None, Other, TooManyCharacters, NoSuchCharacter, FirstCharacter, AccountBanned, AccountErased, NotTheAccount, WorldFull, UnknownRealm }

    /// <summary>The characters of an account, and its room for more.</summary>
    public sealed class AccountCharacterList
    {
        internal AccountCharacterList(JsonValue value)
        {
            Players = value["characters"].ToList(character => character["player"].AsLong);
            FreeSlots = (int)value["freeSlots"].AsLong;
            long nextSlotAtMs = value["nextSlotAtMs"].AsLong;
            if (nextSlotAtMs > 0) NextSlotAtMs = nextSlotAtMs;
        }

        /// <summary>The characters' player numbers, oldest first. The first is the account's own player.</summary>
        public IReadOnlyList<long> Players { get; }

        /// <summary>How many characters the account can create now.</summary>
        public int FreeSlots { get; }

        /// <summary>When the slot of a deleted character is free again, in Unix milliseconds.</summary>
        public long? NextSlotAtMs { get; }
    }

    /// <summary>The characters of an account, in a world with the option <c>characters</c>.</summary>
    public sealed class AccountCharacters
    {
        private readonly Session _session;
        private readonly MainThread _main;

        internal AccountCharacters(Session session, MainThread main)
        {
            _session = session;
            _main = main;
        }

        internal string Token => _session.LoggedIn?.Token;

        internal bool IsLoggedIn => _session.State == ClientState.Ready || _session.State == ClientState.Connecting;

        /// <summary>Returns the account's characters, and its free slots.</summary>
        public Task<Outcome<AccountCharacterList, CharacterRefusal>> ListAsync(CancellationToken cancel = default(CancellationToken)) =>
            Ask("account.characters", CallKind.Query, null, value => new AccountCharacterList(value), cancel);

        /// <summary>Creates a character, and returns its player number. If the outcome is uncertain, look at the list first.</summary>
        public Task<Outcome<long, CharacterRefusal>> CreateAsync(CancellationToken cancel = default(CancellationToken)) =>
            Ask("account.createCharacter", CallKind.Command, JsonValue.Object().With("nonce", DeviceKeys.RandomHex(16)), value => value["player"].AsLong, cancel);

        /// <summary>Deletes a character, and ends its session. Its slot is free after seven days.</summary>
        public Task<Outcome<Nothing, CharacterRefusal>> DeleteAsync(long player, CancellationToken cancel = default(CancellationToken)) =>
            Ask("account.deleteCharacter", CallKind.Command, JsonValue.Object().With("player", player), value => new Nothing(), cancel);

        internal static CharacterRefusal RefusalOf(string reason)
        {
            switch (reason)
            {
                case "too-many-characters": return CharacterRefusal.TooManyCharacters;
                case "no-such-character": return CharacterRefusal.NoSuchCharacter;
                case "first-character": return CharacterRefusal.FirstCharacter;
                case "account-banned": return CharacterRefusal.AccountBanned;
                case "account-erased": return CharacterRefusal.AccountErased;
                case "not-the-account": return CharacterRefusal.NotTheAccount;
                case "world-full": return CharacterRefusal.WorldFull;
                case "unknown-realm": return CharacterRefusal.UnknownRealm;
                default: return CharacterRefusal.Other;
            }
        }

        private Task<Outcome<TValue, CharacterRefusal>> Ask<TValue>(string name, CallKind kind, JsonValue args, Func<JsonValue, TValue> read, CancellationToken cancel)
        {
            var call = new Call<TValue, CharacterRefusal>(name, kind, Guarantee.Linearizable, read, RefusalOf);
            CallFacts facts = kind == CallKind.Query ? CallFacts.Read : CallFacts.Account;
            return _main.Run(call, cancel, settle => _session.Call(name, facts, args, null, settle));
        }
    }

    public sealed partial class Client
    {
        private static readonly Call<LoggedIn, CharacterRefusal> Play = new Call<LoggedIn, CharacterRefusal>(
            "account.play", CallKind.Command, Guarantee.Linearizable, value => new LoggedIn(value), AccountCharacters.RefusalOf);

        /// <summary>
        /// Logs this client in as a character of <paramref name="account"/>, which is another client. It logs in again through
        /// the account, so keep pumping both. The account's own client plays the first character.
        /// </summary>
        public Task<Outcome<LoggedIn, CharacterRefusal>> PlayAsync(Client account, long player, CancellationToken cancel = default(CancellationToken)) =>
            PlayAsync(account, player, cancel, null);

        /// <summary>The same, with the options <c>InLine</c> and <c>Realm</c>. By default, a new character lives in its account's realm.</summary>
        public Task<Outcome<LoggedIn, CharacterRefusal>> PlayAsync(Client account, long player, CancellationToken cancel, EnterOptions options)
        {
            if (account == null) throw new ArgumentNullException(nameof(account));
            if (account == this) throw new ArgumentException("A character needs a client of its own. Make a new Client, and pass it the account's.", nameof(account));
            return _main.Run(Play, cancel, settle =>
            {
                _owner = account;
                _ownedLogIn = _session.LogIns + 1;
                return _session.LogIn(Proof.ByAccount(account.Account.Characters, player), InLineOf(options), new EnterOptions { Realm = options?.Realm ?? account.Realm }, entered =>
                {
                    if (entered.IsDone) OpenHoldings(() => settle(entered));
                    else settle(entered);
                });
            });
        }
    }
}
