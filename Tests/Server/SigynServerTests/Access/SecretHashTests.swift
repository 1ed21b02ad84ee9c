import Testing

@testable import ServerSupport
@testable import SigynServer

@Suite struct SecretHashTests {
    /// As `htpasswd -nbB -C 5 user secret` and other programs write them.
    static let secret = "$2y$05$wQGvVQSHZUCkXcWfRqvHmuSTUXYmYbJ1wtnvT0zjVl2sBSCHdrfJ2"

    @Test func `a hash is that of its password and of no other`() throws {
        let hash = try #require(SecretHash.bcrypt("correct horse", cost: 4))
        #expect(hash.hasPrefix("$2y$04$") && SecretHash.isBcrypt(hash))
        #expect(SecretHash.isPassword("correct horse", ofBcrypt: hash))
        for wrong in ["", "correct hors", "correct horse ", "Correct horse", "correct horse\u{0}", String(repeating: "x", count: 5000)] {
            #expect(!SecretHash.isPassword(wrong, ofBcrypt: hash), "\(wrong.prefix(20))")
        }
        #expect(SecretHash.bcrypt("correct horse", cost: 4) != hash)
    }

    /// The test vectors of bcrypt's authors for `$2a$`, whose algorithm `$2y$` names too.
    @Test(arguments: [
        ("", "$2y$06$DCq7YPn5Rq63x1Lad4cll.TV4S6ytwfsfvkY8jIucDrjc8deX1s."),
        ("a", "$2y$06$m0CrhHm10qJ3lXRY.5zDGO3rS2KdeeWLuGmsfGlMfOxih58VYVfxe"),
        ("abc", "$2y$06$If6bvum7DFjUnE9p2uDeDu0YHzrHM6tf.iqN8.yx.jNN1ILEf7h0i"),
    ])
    func `known hashes`(password: String, hash: String) {
        #expect(SecretHash.isPassword(password, ofBcrypt: hash) == SecretHash.isBcrypt(hash))
    }

    @Test(arguments: [
        "", "secret", "$2y$05$short", "$1$abc$def", "$2x$05$wQGvVQSHZUCkXcWfRqvHmuSTUXYmYbJ1wtnvT0zjVl2sBSCHdrfJ2",
        "$2y$03$wQGvVQSHZUCkXcWfRqvHmuSTUXYmYbJ1wtnvT0zjVl2sBSCHdrfJ2", "$2y$31$wQGvVQSHZUCkXcWfRqvHmuSTUXYmYbJ1wtnvT0zjVl2sBSCHdrfJ2",
        "$2y$05$wQGvVQSHZUCkXcWfRqvHmuSTUXYmYbJ1wtnvT0zjVl2sBSCHdrf:2",
    ])
    func `what is no hash`(text: String) { #expect(!SecretHash.isBcrypt(text)) }

    @Test func `equal or not`() {
        #expect(SecretHash.isEqual([1, 2, 3], [1, 2, 3]))
        #expect(!SecretHash.isEqual([1, 2, 3], [1, 2, 4]) && !SecretHash.isEqual([1, 2], [1, 2, 3]) && !SecretHash.isEqual([], []))
    }
}
