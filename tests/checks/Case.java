package checks;

/** One check in one account. */
record Case(Account account, Check check) {
    @Override
    public String toString() {
        return account.name() + " | " + check;
    }
}
