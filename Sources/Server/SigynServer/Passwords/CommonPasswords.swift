/// The material of passwords that guessers try first. Almost all entries of leaked lists are
/// shorter than the minimum length, so this holds the parts from which people make longer ones.
enum CommonPasswords {
    static let words = Set(
        wordList.split(whereSeparator: \.isWhitespace).map { withoutSubstitutes(String($0)) })

    /// Any part of one is predictable, in both directions.
    static let runs = forwardRuns + forwardRuns.map { String($0.reversed()) }

    /// Makes `p@ssw0rd` equal to `password`.
    static func withoutSubstitutes(_ word: String) -> String {
        String(word.map { substitutes[$0] ?? $0 })
    }

    private static let substitutes: [Character: Character] = [
        "@": "a", "4": "a", "3": "e", "1": "i", "!": "i", "l": "i", "0": "o", "$": "s", "5": "s",
        "7": "t",
    ]

    private static let forwardRuns = [
        "abcdefghijklmnopqrstuvwxyz", "01234567890", "1234567891011121314151617181920",
        "!@#$%^&*()_+", "qwertyuiop[]asdfghjkl;'zxcvbnm,./", "qwertzuiopasdfghjklyxcvbnm",
        "azertyuiopqsdfghjklmwxcvbn", "1qaz2wsx3edc4rfv5tgb6yhn7ujm8ik,9ol.0p;/",
        "zaq1xsw2cde3vfr4bgt5nhy6mju7", "qazwsxedcrfvtgbyhnujmikolp", "!qaz@wsx#edc$rfv",
        "1q2w3e4r5t6y7u8i9o0p", "a1b2c3d4e5f6g7h8i9j0", "1a2s3d4f5g6h7j8k9l", "147258369",
        "741852963", "789456123", "112233445566778899", "111222333444555666777888999",
        "aabbccddeeffgghh", "aaabbbcccdddeeefff", "102030405060708090", "3.14159265358979323846",
        "q1w2e3r4t5y6u7i8o9p0", "314159265358979323846", "йцукенгшщзхъфывапролджэячсмитьбю",
    ]

    private static let wordList = """
        password passwords passphrase passwort passwd pass word contraseña motdepasse senha secret
        secure security strong long longer enough very super really new old my the this that is it
        not no a an to of and for in me you your our we i am temp temporary default initial change
        changeme changed please letmein let open sesame welcome hello world test testing example
        sample demo guest user username admin administrator root master login logon sign access
        account system server service company office work team private public key token safe
        sigyn loki grafana logq logship logs log logging monitor monitoring prometheus alert aws
        amazon cloud devops ops prod production staging dev developer linux ubuntu windows google
        microsoft apple facebook computer internet database postgres docker kubernetes
        correct horse battery staple troubador quick brown fox jumps over lazy dog lorem ipsum dolor
        sit amet supercalifragilisticexpialidocious supercalifragilistic
        love loves iloveyou forever ever always never much so baby angel princess sunshine flower
        butterfly chocolate cookie cheese banana orange purple pepper ginger monkey dragon tiger
        shadow killer hunter ninja freedom whatever nothing something trust trustno1 friend friends
        family happy birthday lucky life beautiful good best god jesus christ money magic
        football baseball basketball soccer hockey manchester united liverpool chelsea arsenal
        barcelona madrid real superman batman spiderman starwars star wars harry potter pokemon
        minecraft playstation nintendo matrix mustang ferrari
        one two three four five six seven eight nine ten fifteen characters
        spring summer autumn fall winter january february march april may june july august september
        october november december monday tuesday wednesday thursday friday saturday sunday
        """
}
